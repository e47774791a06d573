services:
  kafka:
    image: ${SAMSA_IMAGE:-samsa:8.0.0}
    ports: ["127.0.0.1:9192:9192", "127.0.0.1:8081:8081"]
    volumes: [".:/etc/samsa:ro"]
