// A program that runs a broker, and throws directly after random callbacks, including those of the broker's sockets.
// Usage: throwing-host.js SEED [DIRECTORY]. It prints the broker's address, and the number of exceptions when stdin ends.

import { createHook } from 'node:async_hooks'
import { once } from 'node:events'
import { seededRandom } from '../../../../src/env/random.ts'
import { startBroker } from '../../../../src/index.ts'

class HostError extends Error {}

const [seed, directory] = process.argv.slice(2)
const random = seededRandom(Number(seed))
const broker = await startBroker({
  ...(directory === undefined ? {} : { directory }),
  seed: { topics: { events: { partitions: 4 } } },
})

let exceptions = 0
// Test runners install such a handler, and continue with the next test.
process.on('uncaughtException', (error) => {
  if (!(error instanceof HostError)) throw error
  exceptions++
})
const throwing = createHook({
  after: () => {
    if (random.int(8) > 0) return
    process.nextTick(() => {
      throw new HostError()
    })
  },
}).enable()

console.log(broker.bootstrapServers)
await once(process.stdin.resume(), 'end')
throwing.disable()
await broker.close()
console.log(exceptions)
