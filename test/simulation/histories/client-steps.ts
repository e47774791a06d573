// The steps of producers and groups.

import { endTransactions, entriesOf, GROUPS, PARTITIONS, readable, setCommit } from './contents.ts'
import { DAY_MS, type Generator } from './generator.ts'
import { isFenced, PRODUCER_KINDS, Producer } from './producer.ts'
import type { Site } from './site.ts'

/** Starts a producer. A transactional one fences its predecessor. */
async function startProducer(site: Site, g: Generator): Promise<Producer> {
  const kind = g.pick([...PRODUCER_KINDS, 'idempotent'] as const)!
  const producer = new Producer(site.client, `${kind}-${g.between(1, 2)}`, kind)
  site.log(`start the producer ${producer.name}`)
  await producer.init()
  const { model } = site
  const aborts = entriesOf(model.contents).some(
    ({ state, owner }) => state === 'open' && owner === producer.name,
  )
  if (aborts) endTransactions(model.change(), 'aborted', producer.name)
  else model.touch()
  site.producers.set(producer.name, producer)
  return producer
}

/** Returns false if the producer is fenced, which it must be if the broker has aborted its transaction. */
async function unlessFenced(site: Site, producer: Producer, request: () => Promise<void>) {
  const { mayBeFenced, hasTransaction } = producer
  try {
    await request()
  } catch (error) {
    if (!mayBeFenced || !isFenced(error)) throw error
    site.log(`${producer.name} is fenced`)
    site.producers.delete(producer.name)
    return false
  }
  if (mayBeFenced && hasTransaction)
    throw new Error(`not fenced: ${producer.name} has continued an aborted transaction`)
  return true
}

export async function produce(site: Site, g: Generator): Promise<void> {
  const topic = g.pick(site.model.contents.topics.keys())
  if (topic === undefined) return
  const running = g.chance(0.65) ? g.pick(site.producers.values()) : undefined
  const producer = running ?? (await startProducer(site, g))
  const owner = producer.transactionalId
  const partition = g.between(0, PARTITIONS[topic]! - 1)
  const values = g.values(3)
  const ageMs = g.chance(0.25) ? 30 * DAY_MS : 0
  site.log(`${producer.name} writes [${values}] to ${topic}-${partition}${ageMs ? ', old' : ''}`)
  const isWritten = await unlessFenced(site, producer, async () => {
    const offset = await producer.send(topic, partition, values, Date.now() - ageMs)
    // A reset saves no open transaction, so these records are a change only when it ends.
    if (owner === undefined) site.model.change()
    else site.model.touch()
    const entries = site.model.contents.topics.get(topic)!.partitions[partition]!
    const state = owner === undefined ? 'committed' : 'open'
    entries.push(
      ...values.map((value, i) => ({ value, state, owner, offset: offset + i }) as const),
    )
  })
  if (isWritten && owner !== undefined && g.chance(0.5)) await end(site, producer, g.chance(0.65))
  await site.check()
}

async function end(site: Site, producer: Producer, commits: boolean): Promise<void> {
  site.log(`${producer.name} ${commits ? 'commits' : 'aborts'}`)
  await unlessFenced(site, producer, async () => {
    await producer.endTransaction(commits)
    endTransactions(site.model.change(), commits ? 'committed' : 'aborted', producer.name)
  })
}

export async function endTransaction(site: Site, g: Generator): Promise<void> {
  const producer = g.pick([...site.producers.values()].filter((each) => each.hasTransaction))
  if (producer === undefined) return
  // An abort of an aborted transaction may succeed.
  await end(site, producer, producer.mayBeFenced || g.chance(0.65))
  await site.check()
}

export async function retryBatch(site: Site, g: Generator): Promise<void> {
  const producer = g.pick([...site.producers.values()].filter((each) => each.retry !== undefined))
  if (producer === undefined) return
  site.log(`${producer.name} sends its last batch again`)
  await producer.retry!()
  await site.check()
}

export async function commitOffset(site: Site, g: Generator): Promise<void> {
  const topic = g.pick(site.model.contents.topics.keys())
  if (topic === undefined) return
  const partition = g.between(0, PARTITIONS[topic]! - 1)
  const record = g.pick(readable(site.model.contents.topics.get(topic)!.partitions[partition]!))
  const offset = record === undefined ? 0 : record.offset! + 1
  const groupId = g.pick(GROUPS)!
  site.log(`${groupId} commits ${offset} in ${topic}-${partition}`)
  await site.client.commit(groupId, topic, partition, offset)
  const { model } = site
  const earlier = model.contents.groups
    .get(groupId)
    ?.find((each) => each.topic === topic && each.partition === partition)
  if (earlier?.offset === offset) model.touch()
  else model.change()
  setCommit(model.contents, groupId, { topic, partition, offset })
  await site.check()
}
