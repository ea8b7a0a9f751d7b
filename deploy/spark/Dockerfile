# The image for Spark on Kubernetes: Spark's own image for Python, and Node. Sheaf and the job
# travel with each application, so the image stays the same when they change.
#
#   docker build --build-arg SPARK_IMAGE=apache/spark:VERSION-python3 -t sheaf-spark deploy/spark
#
# VERSION must be that of your spark-submit.
ARG SPARK_IMAGE
ARG NODE_IMAGE=node:26-bookworm-slim

FROM ${NODE_IMAGE} AS node

FROM ${SPARK_IMAGE}
COPY --from=node /usr/local/bin/node /usr/local/bin/node
COPY --from=node /usr/lib/*-linux-gnu/libatomic.so.1 /usr/lib/
# The build fails here if the base lacks Python, or a library that Node needs.
RUN node --version && python3 --version
