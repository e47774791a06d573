// samsa/vitest
import { AsyncLocalStorage } from 'node:async_hooks'
import * as vitest from 'vitest'
import { startBroker } from './index.cjs'

const runners = startBroker[Symbol.for('samsa.runners')]

export const { bootstrapServers, useBroker } = runners.vitest(vitest, new AsyncLocalStorage())
