version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # The bundled libraries, as in dist/lib/sbom.cdx.json; a test compares the lists. The other dependencies reach no
    # user, and some are old on purpose, to test old clients.
    allow:
      - dependency-name: "@assemblyscript/loader"
      - dependency-name: "@asteasolutions/zod-to-openapi"
      - dependency-name: "@colors/colors"
      - dependency-name: "@hono/zod-openapi"
      - dependency-name: "@hono/zod-validator"
      - dependency-name: ansi-regex
      - dependency-name: assemblyscript
      - dependency-name: base64-js
      - dependency-name: cli-progress
      - dependency-name: cli-table3
      - dependency-name: commander
      - dependency-name: cross-spawn
      - dependency-name: devalue
      - dependency-name: emoji-regex
      - dependency-name: hdr-histogram-js
      - dependency-name: hono
      - dependency-name: is-fullwidth-code-point
      - dependency-name: lru-cache
      - dependency-name: pako
      - dependency-name: path-key
      - dependency-name: picocolors
      - dependency-name: piscina
      - dependency-name: shebang-command
      - dependency-name: shebang-regex
      - dependency-name: string-width
      - dependency-name: strip-ansi
      - dependency-name: uplot
      - dependency-name: ws
      - dependency-name: zod

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
