import { useBroker } from 'samsa/vitest'
import { afterEach, beforeAll, beforeEach, describe, test } from 'vitest'
import define from './scenarios.cjs'

define({ useBroker, test, describe, beforeAll, beforeEach, afterEach })
