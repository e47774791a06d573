// Copies each committed record of a topic exactly once, to the same partition of another topic.
import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster } from './src/cluster.js'
import { Consumer } from './src/consumer.js'
import { ABORT, REINITIALIZE } from './src/errors.js'
import { Producer } from './src/producer.js'

const IDLE_MS = 100
/** An error such as MESSAGE_TOO_LARGE repeats after every rewind. */
const MAX_ABORTS_IN_A_ROW = 10

const [bootstrapServers, input, output, groupId, transactionalId] = process.argv.slice(2)
if (transactionalId === undefined) {
  console.error('Usage: node copy.js HOST:PORT INPUT_TOPIC OUTPUT_TOPIC GROUP TRANSACTIONAL_ID')
  process.exit(2)
}

const cluster = new Cluster(bootstrapServers, transactionalId)
const consumer = new Consumer(cluster, input, groupId)
const producer = new Producer(cluster, output, transactionalId)

let isStopping = false
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => {
    isStopping = true
  })
}

/** Writes the records and their input offsets in one transaction. */
async function copy(fetched) {
  for (const { partition, records } of fetched) {
    if (records.length > 0) await producer.send(partition, records)
  }
  const offsets = new Map(fetched.map(({ partition, nextOffset }) => [partition, nextOffset]))
  await producer.sendOffsets(consumer, offsets)
  await producer.commit()
  console.log(`Committed ${fetched.flatMap(({ records }) => records).length} records`)
}

/** Aborts and rewinds if the error allows that. Any error of the abort itself stops the client. */
async function recover(error) {
  if (error.action === ABORT) await producer.abort()
  else if (error.action === REINITIALIZE) await producer.reinitialize()
  else throw error
  consumer.rewind()
  console.log(`Aborted, because ${error.message}`)
}

async function run() {
  if ((await cluster.partitionCount(output)) < (await cluster.partitionCount(input))) {
    throw new Error(`Topic ${output} has fewer partitions than ${input}`)
  }
  await producer.start()
  let aborts = 0
  while (!isStopping) {
    // The assignment changes only here, between transactions.
    await consumer.heartbeat()
    const fetched = await consumer.poll()
    if (fetched.length === 0) {
      await sleep(IDLE_MS)
      continue
    }
    try {
      await copy(fetched)
      aborts = 0
    } catch (error) {
      await recover(error)
      if (++aborts === MAX_ABORTS_IN_A_ROW) throw error
    }
  }
}

try {
  await run()
} catch (error) {
  console.error(`Stopped: ${error.message}`)
  process.exitCode = 1
}
// If this fails, the coordinator removes the member when its session expires.
await consumer.leave().catch((error) => console.error(`Cannot leave the group: ${error.message}`))
cluster.close()
