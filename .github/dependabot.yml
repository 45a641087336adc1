version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # The bundled libraries, as in dist/lib/sbom.cdx.json; a test compares the lists. The other dependencies reach no
    # user, and some are old on purpose, to test old clients. An entry without a type would cover only a direct
    # dependency, and the bundle also has indirect ones, or indirect copies of direct ones.
    allow:
      - dependency-name: "@assemblyscript/loader"
        dependency-type: all
      - dependency-name: "@asteasolutions/zod-to-openapi"
        dependency-type: all
      - dependency-name: "@colors/colors"
        dependency-type: all
      - dependency-name: "@hono/zod-openapi"
        dependency-type: all
      - dependency-name: "@hono/zod-validator"
        dependency-type: all
      - dependency-name: ansi-regex
        dependency-type: all
      - dependency-name: assemblyscript
        dependency-type: all
      - dependency-name: base64-js
        dependency-type: all
      - dependency-name: cli-progress
        dependency-type: all
      - dependency-name: cli-table3
        dependency-type: all
      - dependency-name: commander
        dependency-type: all
      - dependency-name: cross-spawn
        dependency-type: all
      - dependency-name: devalue
        dependency-type: all
      - dependency-name: emoji-regex
        dependency-type: all
      - dependency-name: hdr-histogram-js
        dependency-type: all
      - dependency-name: hono
        dependency-type: all
      - dependency-name: is-fullwidth-code-point
        dependency-type: all
      - dependency-name: lru-cache
        dependency-type: all
      - dependency-name: pako
        dependency-type: all
      - dependency-name: path-key
        dependency-type: all
      - dependency-name: piscina
        dependency-type: all
      - dependency-name: shebang-command
        dependency-type: all
      - dependency-name: shebang-regex
        dependency-type: all
      - dependency-name: string-width
        dependency-type: all
      - dependency-name: strip-ansi
        dependency-type: all
      - dependency-name: uplot
        dependency-type: all
      - dependency-name: ws
        dependency-type: all
      - dependency-name: zod
        dependency-type: all

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
