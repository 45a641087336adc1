# docs/operate/containers.md says how to run this image.
ARG NODE_IMAGE=node:26-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /src
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
# The commit that --version and INFO name.
ARG SOURCE_COMMIT
RUN node scripts/build.mjs --to-run

FROM ${NODE_IMAGE}
# The build bundles all dependencies.
COPY --from=build /src/package.json /src/LICENSE /opt/ringshard/
COPY --from=build /src/dist/main.js /opt/ringshard/dist/
COPY --from=build /src/dist/lib /opt/ringshard/dist/lib
RUN ln -s /opt/ringshard/dist/main.js /usr/local/bin/ringshard \
  && ln -s /opt/ringshard/dist/main.js /usr/local/bin/redis-server \
  && install -d -o 1000 -g 1000 /data

# Loopback can't be reached from outside a container. Protected mode stays on.
ENV RINGSHARD_BIND="* -::*" RINGSHARD_HTTP_BIND="* -::*"
# glibc would keep freed memory, in an arena for each thread.
ENV MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=1048576 MALLOC_TRIM_THRESHOLD_=8388608
# A number, so that Kubernetes can tell that it is not root.
USER 1000:1000
WORKDIR /data
VOLUME /data
# Redis, HTTP, memcached, peers
EXPOSE 6379 8080 11211 16379
ENTRYPOINT ["ringshard"]
