// samsa/node-test
const { subscribe } = require('node:diagnostics_channel')

const runners = require('./index.cjs').startBroker[Symbol.for('samsa.runners')]
const { bootstrapServers, useBroker } = runners.nodeTest(require('node:test'), subscribe)

module.exports = { bootstrapServers, useBroker }
