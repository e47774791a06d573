const { useBroker } = require('samsa/jest')
const { test } = require('@jest/globals')

require('./clients.cjs')({ useBroker, test })
