# A drop-in replacement for the Apache, Confluent, Bitnami and wurstmeister images: it provides their start scripts
# and tools, and takes its configuration from the same KAFKA_* variables.
#
#     npm run release -- image
#     docker run --rm -p 9092:9092 samsa:8.0.0
FROM node:24-slim AS package
ARG TARBALL=samsa.tgz
COPY ${TARBALL} /tmp/samsa.tgz
RUN npm install --global --omit=dev --no-audit --no-fund /tmp/samsa.tgz
# The image runs only the command, so the library bundles and their types are not needed.
RUN cd /usr/local/lib/node_modules/samsa/dist && rm -r index.* lib types types-cjs

FROM node:24-slim
COPY --from=package /usr/local/lib/node_modules/samsa /usr/local/lib/node_modules/samsa
COPY docker/image /
# Tools are named NAME.sh in apache/kafka and NAME in confluentinc/cp-kafka.
RUN cd /opt/kafka/bin \
 && for name in acls topics broker-api-versions configs consumer-groups console-producer console-consumer \
      features metadata-quorum cluster get-offsets run-class; do \
      ln -s samsa-tool "kafka-$name.sh"; \
    done \
 && for tool in *.sh; do ln -s "/opt/kafka/bin/$tool" "/usr/bin/${tool%.sh}"; done \
 && ln -s /opt/kafka /opt/bitnami/kafka
RUN cd /usr/local/bin \
 && ln -s cub dub && ln -s cub ub && ln -s netstat ss \
 && for path in /entrypoint.sh /opt/bitnami/scripts/kafka/entrypoint.sh; do ln -s "$PWD/samsa-entrypoint" "$path"; done \
 && for path in /run.sh /usr/bin/start-kafka.sh; do ln -s /opt/bitnami/scripts/kafka/run.sh "$path"; done
ENV PATH=$PATH:/opt/kafka/bin KAFKA_HOME=/opt/kafka
# Scripts written for confluentinc/cp-kafka expect /bin/sh to be bash.
RUN ln -sf bash /bin/sh
# Tools such as Testcontainers rewrite the start scripts and write zookeeper.properties to the working
# directory. A new volume inherits the owner of its mount point, and Bitnami's user 1001 is in group 0.
RUN ln -s ../lib/node_modules/samsa/dist/cli.cjs /usr/local/bin/samsa \
 && mkdir -p /etc/kafka/secrets /mnt/shared/config /var/lib/samsa/data /var/lib/kafka/data /bitnami/kafka/data \
      /opt/kafka/config/certs /opt/kafka/data /opt/kafka/logs /kafka/kafka-logs /tmp/kafka-logs /tmp/kraft-combined-logs \
 && touch /zookeeper.properties \
 && ln -s /etc/confluent/docker /etc/kafka/docker \
 && set -- /etc/confluent /etc/kafka /mnt/shared/config /var/lib/samsa /var/lib/kafka /bitnami /zookeeper.properties \
      /opt/kafka/config /opt/kafka/data /opt/kafka/logs /kafka /tmp/kafka-logs /tmp/kraft-combined-logs \
 && chown -R node:root "$@" && chmod -R g+w "$@"

USER node
# Run once to populate Node's compile cache, which every container then reuses.
RUN samsa --memory --port 0 --background && samsa stop
VOLUME ["/var/lib/samsa/data"]
EXPOSE 9092
STOPSIGNAL SIGTERM
ENTRYPOINT ["samsa-entrypoint"]
CMD ["/etc/kafka/docker/run"]
