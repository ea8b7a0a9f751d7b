# The image for all nodes and clients of a cluster: Node, the package that `npm pack` makes from
# the checkout, and its dependencies. It runs as a separate user, and contains no secrets.
#
#   docker build -f deploy/Dockerfile -t sheaf:local .
#
# BuildKit is not required. To use another npm registry: --build-arg NPM_CONFIG_REGISTRY=...
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
ARG NPM_CONFIG_REGISTRY
WORKDIR /build
# These files change rarely, so the layer with the packages is usually cached.
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
COPY . .
# The published package, and a new installation of its dependencies, because `npm prune` would keep
# packages that only tools need, such as TypeScript.
RUN npm run build -- --no-check \
 && npm pack --ignore-scripts --loglevel=error \
 && npm ci --omit=dev --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error \
 && rm -rf node_modules/typescript node_modules/@typescript \
 && mkdir /sheaf \
 && tar -xzf sheaf-*.tgz -C /sheaf --strip-components=1 \
 && mv node_modules /sheaf/ \
 && mv deploy/image /sheaf/deploy

FROM ${NODE_IMAGE}
# New volumes get these modes from the image. So the containers may run as any user, and the mode
# of each file protects a secret.
RUN groupadd --gid 10001 sheaf \
 && useradd --uid 10001 --gid sheaf --no-create-home --home-dir /var/lib/sheaf \
      --shell /usr/sbin/nologin sheaf \
 && install -d -m 1777 /certs /data /var/lib/sheaf \
      /setup/authority /setup/master /setup/worker /setup/client /setup/ui
COPY --from=build /sheaf /opt/sheaf
RUN ln -s /opt/sheaf/bin/sheaf /usr/local/bin/sheaf \
 && ln -s /opt/sheaf/deploy/sheaf-health.mjs /usr/local/bin/sheaf-health \
 && ln -s /opt/sheaf/deploy/sheaf-setup.sh /usr/local/bin/sheaf-setup \
 && ln -s /opt/sheaf/deploy/sheaf-data-rights.sh /usr/local/bin/sheaf-data-rights
# The home folder is a volume for data, so the cache is elsewhere.
ENV NODE_ENV=production SHEAF_CACHE=/tmp/sheaf-cache
WORKDIR /opt/sheaf
USER 10001:10001
# 7077 is for masters, 7078 for workers, and 7079 for the pages.
EXPOSE 7077 7078 7079
CMD ["sheaf", "--help"]
