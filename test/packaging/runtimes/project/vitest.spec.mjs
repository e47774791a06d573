import { checksOf } from './scenario.cjs'

// As a setup file does, install the fake timers before samsa is loaded.
vi.useFakeTimers({ now: 0 })
const samsa = await import('samsa')
for (const [name, check] of checksOf(samsa, { hasFakeTimers: true })) test(name, check, 60_000)
