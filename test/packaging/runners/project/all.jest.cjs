const { useBroker } = require('samsa/jest')
const { afterEach, beforeAll, beforeEach, describe, test } = require('@jest/globals')

require('./scenarios.cjs')({ useBroker, test, describe, beforeAll, beforeEach, afterEach })
