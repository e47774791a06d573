import { afterEach, before, beforeEach, describe, test } from 'node:test'
import { useBroker } from 'samsa/node-test'
import define from './scenarios.cjs'

const timedTest = (name, body, timeout) => test(name, { timeout }, body)

define({ useBroker, test: timedTest, describe, beforeAll: before, beforeEach, afterEach })
