// Scenarios for @kafkajs/confluent-schema-registry.
import { errorOf, kinds, readOrders, require, schemaOf, writeOrders } from './registry.mjs'

const { COMPATIBILITY, SchemaRegistry } = require('@kafkajs/confluent-schema-registry')

// Disable retries so that they cannot hide registry errors.
const clientOf = (url) => new SchemaRegistry({ host: url, retry: { retries: 0 } })

/** Registers a compatible and an incompatible version of a schema with a reference. */
export async function evolve({ url, name }) {
  const seen = {}
  for (const kind of kinds) seen[kind] = await evolveIn(kind, url, name)
  return seen
}

async function evolveIn(kind, url, name) {
  const registry = clientOf(url)
  const [money, order] = [`${name}-${kind}-money`, `${name}-${kind}-order`]
  await registry.register(schemaOf('money', kind), { subject: money })
  const first = schemaOf('order', kind, money)
  const { id } = await registry.register(first, { subject: order })
  const noted = await registry.register(schemaOf('order-with-note', kind, money), {
    subject: order,
  })
  const broken = schemaOf('order-that-breaks', kind, money)
  return {
    again: (await clientOf(url).register(first, { subject: order })).id === id,
    first: (await registry.getRegistryId(order, 1)) === id,
    latest: (await registry.getLatestSchemaId(order)) === noted.id,
    refused: await errorOf(registry.register(broken, { subject: order })),
    other_level: await registry
      .register(first, { subject: order, compatibility: COMPATIBILITY.FULL })
      .catch(({ name }) => name),
    unknown: await registry
      .getRegistryIdBySchema(money, schemaOf('order-that-breaks', kind))
      .catch(({ name }) => name),
  }
}

const order = { id: '@kafkajs/confluent-schema-registry', total: { currency: 'EUR', cents: 4200 } }

/**
 * The kafkajs serializer omits Protobuf message indexes, so other clients cannot read that format.
 */
export async function write({ bootstrap, url, name }) {
  const registry = clientOf(url)
  const values = {}
  for (const kind of ['avro', 'json']) {
    const subject = `${name}-${kind}-value`
    const { id } = await registry.register(schemaOf('order', kind, `${name}-money.${kind}`), {
      subject,
    })
    values[kind] = await registry.encode(id, order)
  }
  return writeOrders(bootstrap, name, values)
}

export async function read({ bootstrap, url, name, counts }) {
  const registry = clientOf(url)
  return readOrders(bootstrap, name, counts, async (_kind, _topic, value) => {
    const { id, total } = await registry.decode(value)
    return { id, total: { currency: total.currency, cents: Number(total.cents) } }
  })
}
