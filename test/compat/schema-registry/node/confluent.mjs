// Scenarios for @confluentinc/schemaregistry.
import { errorOf, kinds, readOrders, require, schemaOf, textOf, writeOrders } from './registry.mjs'

const {
  AvroDeserializer,
  AvroSerializer,
  CelExecutor,
  JsonataExecutor,
  JsonDeserializer,
  JsonSerializer,
  ProtobufDeserializer,
  ProtobufSerializer,
  SchemaRegistryClient,
  SerdeType,
} = require('@confluentinc/schemaregistry')

// Disable retries so that they cannot hide registry errors.
const clientOf = (url) => new SchemaRegistryClient({ baseURLs: [url], maxRetries: 0 })

/** Converts a schema to the client's SchemaInfo. */
function infoOf(...about) {
  const { type, schema, references } = schemaOf(...about)
  return { schemaType: type, schema, references }
}

/** Registers a compatible and an incompatible version of a schema with a reference. */
export async function evolve({ url, name }) {
  const seen = {}
  for (const kind of kinds) seen[kind] = await evolveIn(kind, url, name)
  return seen
}

async function evolveIn(kind, url, name) {
  const registry = clientOf(url)
  const [money, order] = [`${name}-${kind}-money`, `${name}-${kind}-order`]
  await registry.register(money, infoOf('money', kind))
  const first = infoOf('order', kind, money)
  const id = await registry.register(order, first)
  const found = await clientOf(url).getIdFullResponse(order, first)
  const noted = infoOf('order-with-note', kind, money)
  const broken = infoOf('order-that-breaks', kind, money)
  const latest = await registry.getLatestSchemaMetadata(order)
  return {
    found: [found.id === id, found.subject === order, found.version],
    again: (await clientOf(url).register(order, first)) === id,
    references: latest.references.map((it) => [it.name, it.subject === money, it.version]),
    compatible: [
      await registry.testSubjectCompatibility(order, noted),
      await registry.testCompatibility(order, 1, broken),
    ],
    second: (await registry.register(order, noted)) !== id,
    refused: await errorOf(registry.register(order, broken)),
    versions: await registry.getAllVersions(order),
    kept: await errorOf(registry.deleteSubjectVersion(money, 1)),
  }
}

/** Exercises the client's subject and config operations. */
export async function admin({ url, name }) {
  const registry = clientOf(url)
  const [orders, users] = [`${name}-orders`, `${name}/users`]
  const text = '{"type":"record","name":"User","fields":[{"name":"age","type":"int"}]}'
  const user = {
    schemaType: 'AVRO',
    schema: text,
    metadata: { properties: { team: 'blue' } },
  }
  const number = { schemaType: 'AVRO', schema: '"long"' }
  await registry.register(orders, number)
  const registered = await registry.registerFullResponse(users, user)
  const first = await registry.getSchemaMetadata(users, 1)
  const fresh = clientOf(url)
  return {
    registered: registered.id === first.id,
    by_guid: (await fresh.getByGuid(first.guid)).schema === text,
    by_id: (await fresh.getBySubjectAndId(users, first.id)).schema === text,
    version: await registry.getVersion(users, user, false, false),
    with_metadata: (await registry.getLatestWithMetadata(users, { team: 'blue' })).version,
    without: await errorOf(registry.getLatestWithMetadata(users, { team: 'red' })),
    subjects: (await registry.getAllSubjects()).filter((it) => it.startsWith(name)),

    default: await registry.getDefaultCompatibility(),
    no_config: await errorOf(registry.getCompatibility(orders)),
    set: await registry.updateCompatibility(orders, 'FULL_TRANSITIVE'),
    level: await registry.getCompatibility(orders),
    updated: await registry.updateConfig(orders, { compatibility: 'NONE', normalize: true }),
    config: await registry.getConfig(orders),

    too_early: await errorOf(registry.deleteSubjectVersion(orders, 1, true)),
    deleted: await registry.deleteSubjectVersion(orders, 1),
    hard_deleted: await registry.deleteSubjectVersion(orders, 1, true),
    subject_deleted: await registry.deleteSubject(users),
    hidden: await errorOf(registry.getLatestSchemaMetadata(users)),
    with_deleted: (await clientOf(url).getSchemaMetadata(users, 1, true)).version,
    gone: await registry.deleteSubject(users, true),
    unknown: [
      await errorOf(clientOf(url).getLatestSchemaMetadata(users)),
      await errorOf(clientOf(url).getBySubjectAndId(users, 999_999)),
      await errorOf(registry.register(orders, { schemaType: 'AVRO', schema: '{"type":"no"}' })),
      await errorOf(registry.register(orders, { schemaType: 'XML', schema: '<no/>' })),
    ],
  }
}

/** A validation rule rejects a record, and a migration rule upgrades an old one. */
export async function rules({ url, name }) {
  CelExecutor.register()
  JsonataExecutor.register()
  const registry = clientOf(url)
  const subject = `${name}-value`
  const ruleSets = JSON.parse(textOf('rules/rule-sets.json'))
  await registry.updateConfig(subject, { compatibilityGroup: 'major' })
  for (const major of ['1', '2']) {
    await registry.register(subject, {
      schemaType: 'AVRO',
      schema: textOf(`rules/order-${major}.avsc`),
      metadata: { properties: { major } },
      ruleSet: ruleSets[major],
    })
  }
  const written = new AvroSerializer(registry, SerdeType.VALUE, {
    useLatestWithMetadata: { major: '1' },
  })
  const read = new AvroDeserializer(clientOf(url), SerdeType.VALUE, {
    useLatestWithMetadata: { major: '2' },
  })
  const value = await written.serialize(name, { id: 'a', cents: 1 })
  const refused = await written
    .serialize(name, { id: 'b', cents: 0 })
    .catch(({ message }) => message)
  return {
    refused: /costs something/.test(refused),
    migrated: await read.deserialize(name, value),
  }
}

const order = { id: '@confluentinc/schemaregistry', total: { currency: 'EUR', cents: 4200 } }

/** Builds the types that protoc would generate. */
function protobufTypes() {
  const { createFileRegistry, createMutableRegistry, fromJson } = require('@bufbuild/protobuf')
  const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt')
  const set = JSON.parse(textOf('protobuf/order.descriptors.json'))
  const files = createFileRegistry(fromJson(FileDescriptorSetSchema, set))
  return createMutableRegistry(...files)
}

export async function write({ bootstrap, url, name }) {
  const { create } = require('@bufbuild/protobuf')
  const registry = clientOf(url)
  for (const kind of ['avro', 'json']) {
    await registry.register(`${name}-${kind}-value`, infoOf('order', kind, `${name}-money.${kind}`))
  }
  const latest = { useLatestVersion: true }
  const types = protobufTypes()
  const avro = new AvroSerializer(registry, SerdeType.VALUE, latest)
  const json = new JsonSerializer(registry, SerdeType.VALUE, latest)
  const config = { registry: types, autoRegisterSchemas: true }
  const protobuf = new ProtobufSerializer(registry, SerdeType.VALUE, config)
  const total = { ...order.total, cents: BigInt(order.total.cents) }
  const message = create(types.getMessage('shop.Order'), { ...order, total })
  return writeOrders(bootstrap, name, {
    avro: await avro.serialize(`${name}-avro`, order),
    json: await json.serialize(`${name}-json`, order),
    protobuf: await protobuf.serialize(`${name}-protobuf`, message),
  })
}

export async function read({ bootstrap, url, name, counts }) {
  const registry = clientOf(url)
  const deserializers = {
    avro: new AvroDeserializer(registry, SerdeType.VALUE, {}),
    json: new JsonDeserializer(registry, SerdeType.VALUE, {}),
    protobuf: new ProtobufDeserializer(registry, SerdeType.VALUE, {}),
  }
  return readOrders(bootstrap, name, counts, async (kind, topic, value) => {
    const { id, total } = await deserializers[kind].deserialize(topic, value)
    return { id, total: { currency: total.currency, cents: Number(total.cents) } }
  })
}
