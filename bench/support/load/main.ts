// Usage: node load.js LOAD PORT TOPIC NUMBER...
// Runs one load and prints its results as JSON.
import { metadataRequests, singleRecords } from './closed-loop.js'
import { compressedLoad } from './compressed-load.js'
import { followLoad } from './follow-load.js'
import { groupLoad, largeGroupLoad } from './group-load.js'
import { kafkajsConsume, kafkajsProduce } from './kafkajs-load.js'
import { catchUpLoad, fetchLoad, latencyLoad, produceLoad, replicatedLoad } from './loads.js'
import { logins } from './logins.js'
import { fill, fillEach, fillKeyed, fillSegments, scan, writeEach } from './logs.js'
import { sessionLoad } from './session-load.js'
import { shareLoad } from './share-load.js'
import { spreadLoad } from './spread-load.js'
import { transactionLoad } from './transaction-load.js'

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
