import { expect } from 'vitest';

/** Gets a path, or posts a form to it, and returns the text. Any status but 200 fails the test. */
export type Browser = (path: string, form?: Record<string, string>) => Promise<string>;

/** Each has its own cookies. */
export function browserAt(port: number): Browser {
  const cookies = new Map<string, string>();
  return async (path, form) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, {
      headers: { connection: 'close', cookie: [...cookies.values()].join('; ') },
      redirect: 'manual',
      ...(form && { method: 'POST', body: new URLSearchParams(form) }),
    });
    for (const line of response.headers.getSetCookie()) cookies.set(line.replace(/=.*/, ''), line.replace(/;.*/, ''));
    const text = await response.text();
    expect(response.status, `${path}: ${text}`).toBe(200);
    return text;
  };
}
