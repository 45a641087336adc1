/** The chat page at `/chat`. It loads no external resources. */
import { MAX_NAME_LENGTH, MAX_ROOM_LENGTH, MAX_TEXT_LENGTH } from '../../chat/index.js';
import { CHAT_SCRIPT } from './chat-script.js';
import { CHAT_STYLE } from './chat-style.js';

export const CHAT_PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1, interactive-widget=resizes-content">
<title>ringshard chat</title>
<link rel="icon" href="data:,">
<style>${CHAT_STYLE}</style>
</head>
<body>
<header><h1 id="title">ringshard chat</h1><span id="status" role="status"></span><button class="quiet" id="leave" type="button" hidden>Leave</button><a href="./">Dashboard</a></header>
<form id="door">
<p>Everybody in a room sees what is said there. The last 50 messages are kept.</p>
<p id="trouble" role="alert"></p>
<label>Your name<input id="name" maxlength="${MAX_NAME_LENGTH}" autocomplete="nickname" autofocus required></label>
<label>Room<input id="room" maxlength="${MAX_ROOM_LENGTH}" autocomplete="off" autocapitalize="off" spellcheck="false" required></label>
<div id="choices" role="group" aria-label="Rooms"></div>
<button class="main" id="enter" disabled>Enter</button>
</form>
<main>
<div class="log"><ol id="log" role="log" aria-label="Messages" tabindex="0"></ol><button class="quiet main" id="newer" type="button" hidden>Newer messages</button></div>
<aside>
<section aria-label="People"><h2>Here: <span id="count">0</span></h2><ul id="people"></ul></section>
<nav aria-label="Rooms"><h2>Rooms</h2><ul id="rooms"></ul></nav>
</aside>
<form id="say"><textarea id="text" rows="1" aria-label="Message" placeholder="Say something" maxlength="${MAX_TEXT_LENGTH}" autocomplete="off" disabled></textarea><button class="main" id="send" disabled>Send</button></form>
</main>
<script type="module">${CHAT_SCRIPT}</script>
</body>
</html>
`;
