import { test } from 'node:test'
import { useBroker } from 'samsa/node-test'
import define from './clients.cjs'

define({ useBroker, test })
