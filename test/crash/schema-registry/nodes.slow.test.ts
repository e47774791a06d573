// @timeout 600

import { t } from '#tap'
import type { MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { request as sendRequest } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const TYPE = 'application/vnd.schemaregistry.v1+json'
const METADATA = 3
const WRITERS = 12
const SCHEMAS_PER_WRITER = 5

const avro = (name: string) => JSON.stringify({ type: 'record', name, fields: [] })

t.test('every node registers schemas, also after the leader is killed', async (t) => {
  const nodes = await NodeProcesses.in(temporaryDirectory(t), t, {
    roles: 'broker,controller',
    options: ['--schema-registry=0'],
  })
  await nodes.startAll()
  const url = (id: number) => /schema registry is at (\S+)/.exec(nodes.running.get(id)!.stdout)![1]!
  // biome-ignore lint/suspicious/noExplicitAny: response bodies vary
  const get = async (id: number, path: string): Promise<any> => (await fetch(url(id) + path)).json()
  const register = async (id: number, name: string): Promise<number> => {
    const body = JSON.stringify({ schema: avro(name) })
    const request = { method: 'POST', headers: { 'content-type': TYPE }, body }
    const response = await fetch(`${url(id)}/subjects/${name}/versions`, request)
    const result = (await response.json()) as { readonly id: number; readonly message: string }
    if (response.ok) return result.id
    throw new Error(`${response.status} ${result.message}`)
  }

  t.equal(await register(1, 'first'), 1)
  for (const id of NODES) t.strictSame(await get(id, '/subjects'), ['first'])

  const assignedIds = new Map<string, number>()
  const write = async (alive: readonly number[], round: string) => {
    const writers = Array.from({ length: WRITERS }, async (_, writer) => {
      for (let at = 0; at < SCHEMAS_PER_WRITER; at++) {
        const name = `${round}${writer}x${at}`
        const id = alive[(writer + at) % alive.length]!
        // The kill can lose a response. A retry returns the same schema id.
        assignedIds.set(
          name,
          await until(() => register(id, name).catch(() => undefined), name, 60_000),
        )
      }
    })
    await Promise.all(writers)
  }
  await write(NODES, 'a')
  const body = { topics: [{ name: '_schemas' }] }
  const metadata = await sendRequest(nodes.ports.get(1)!, METADATA, 1, body)
  const killed = (metadata as MetadataResponse).topics[0]!.partitions[0]!.leaderId
  const survivors = NODES.filter((id) => id !== killed)
  const writing = write(survivors, 'b')
  await nodes.kill(killed)
  await writing
  t.equal(assignedIds.size, 2 * WRITERS * SCHEMAS_PER_WRITER)
  t.equal(new Set(assignedIds.values()).size, assignedIds.size, 'no id is assigned twice')
  for (const id of survivors) {
    t.equal((await get(id, '/subjects')).length, assignedIds.size + 1)
    for (const [name, schemaId] of assignedIds) {
      t.equal((await get(id, `/schemas/ids/${schemaId}`)).schema, avro(name))
    }
  }
})
