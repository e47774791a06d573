import { useBroker } from 'samsa/vitest'
import { test } from 'vitest'
import define from './clients.cjs'

define({ useBroker, test })
