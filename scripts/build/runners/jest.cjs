// samsa/jest
const runners = require('./index.cjs').startBroker[Symbol.for('samsa.runners')]
const load = () => ({ jest: require('@jest/globals'), circus: require('jest-circus') })
const { bootstrapServers, useBroker } = runners.jest(load)

module.exports = { bootstrapServers, useBroker }
