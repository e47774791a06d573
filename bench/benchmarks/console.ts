import { join } from 'node:path'
import { freePort } from '../../test/support/ports.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { type Contender, samsaWith } from '../support/brokers.ts'
import { load } from '../support/load/load.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { runRounds } from '../support/rounds.ts'
import { measured } from './traffic.ts'

const TOPIC = 'produced'
const WAIT_MS = 10_000
/** Delay between two requests of the inspector page. */
const PAUSE_MS = 100
/** Polling interval of the topic list. */
const POLL_MS = 2000

/** Measures the console's cost at maximum produce throughput: open, closed and disabled. */
export const openConsole: Benchmark = async (options) => {
  const { directory, seconds } = options
  const consolePort = await freePort()
  const contenders: Readonly<Record<string, readonly string[]>> = {
    'console open': ['--console-port', String(consolePort)],
    'console closed': [],
    'no console': ['--no-console'],
  }
  const running: Contender[] = []
  const page = new AbortController()
  try {
    for (const [name, args] of Object.entries(contenders)) {
      running.push(await samsaWith(name, ...args)(join(directory, name)))
    }
    const api = `http://127.0.0.1:${consolePort}/console/api`
    void follow(`${api}/exchanges`, page.signal)
    void poll(`${api}/topics`, page.signal)
    await runRounds(running, options, async (broker) => {
      await createTopic(broker.port, TOPIC, 4)
      const produce = () => load<never>(broker.port, 'produce', TOPIC, seconds)
      const { megabytesPerSecond, cpuMicros } = await measured(broker, produce)
      await deleteTopic(broker.port, TOPIC)
      return { 'produce, MB/s': megabytesPerSecond, 'produce, µs CPU per request': cpuMicros }
    })
  } finally {
    page.abort()
    for (const broker of running) await broker.stop()
  }
}

/** Long-polls for requests, as the inspector page does. */
async function follow(url: string, signal: AbortSignal): Promise<void> {
  let after = 0
  while (!signal.aborted) {
    const response = await fetch(`${url}?after=${after}&waitMs=${WAIT_MS}`, { signal }).catch(
      () => {},
    )
    if (response === undefined) return
    const { revision } = (await response.json()) as { readonly revision: number }
    after = revision
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
  }
}

/** Polls periodically, as the topic list does. */
async function poll(url: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const response = await fetch(url, { signal }).catch(() => {})
    if (response === undefined) return
    await response.arrayBuffer()
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}
