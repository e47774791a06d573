// Usage: node load.js LOAD PORT TOPIC NUMBER...
// Runs one load and prints its results as JSON.
import { metadataRequests, singleRecords } from './closed-loop.ts'
import { compressedLoad } from './compressed-load.ts'
import { followLoad } from './follow-load.ts'
import { groupLoad, largeGroupLoad } from './group-load.ts'
import { kafkajsConsume, kafkajsProduce } from './kafkajs-load.ts'
import { catchUpLoad, fetchLoad, latencyLoad, produceLoad, replicatedLoad } from './loads.ts'
import { logins } from './logins.ts'
import { fill, fillEach, fillKeyed, fillSegments, scan, writeEach } from './logs.ts'
import { sessionLoad } from './session-load.ts'
import { shareLoad } from './share-load.ts'
import { spreadLoad } from './spread-load.ts'
import { transactionLoad } from './transaction-load.ts'

const loads = {
  'catch-up': catchUpLoad,
  classic: groupLoad.bind(undefined, 'classic'),
  compressed: compressedLoad,
  consumer: groupLoad.bind(undefined, 'consumer'),
  each: writeEach,
  fetch: fetchLoad,
  fill,
  follow: followLoad,
  'fill-each': fillEach,
  'fill-keyed': fillKeyed,
  'fill-segments': fillSegments,
  'kafkajs-consume': kafkajsConsume,
  'kafkajs-produce': kafkajsProduce,
  'large-consumer': largeGroupLoad.bind(undefined, 'consumer'),
  'large-streams': largeGroupLoad.bind(undefined, 'streams'),
  latency: latencyLoad,
  logins,
  metadata: metadataRequests,
  produce: produceLoad,
  replicated: replicatedLoad,
  scan,
  session: sessionLoad,
  share: shareLoad,
  single: singleRecords,
  spread: spreadLoad,
  streams: groupLoad.bind(undefined, 'streams'),
  transactions: transactionLoad,
}

const [name, port, topic, ...numbers] = process.argv.slice(2)
const load = loads[name as keyof typeof loads] as (
  port: number,
  topic: string,
  ...numbers: number[]
) => Promise<unknown>
console.log(JSON.stringify(await load(Number(port), topic!, ...numbers.map(Number))))
process.exit(0)
