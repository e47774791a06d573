import { bootstrapServers } from 'samsa/vitest'

process.env.KAFKA_BROKERS = bootstrapServers
