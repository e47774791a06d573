process.env.KAFKA_BROKERS = require('samsa/jest').bootstrapServers
