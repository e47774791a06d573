import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { readNamedFile } from '../../../env/disk/host-files.ts'
import { silentLogger } from '../../../env/logger.ts'
import { systemClocks } from '../../../env/time/clock.ts'
import { ConfigResourceType, SAMSA_MARKER } from '../../../metadata/config/resource.ts'
import { once } from '../../../protocol/once.ts'
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../../protocol/schema/describe-configs.ts'
import { textOf } from '../../../util/text.ts'
import { requireNoOtherWriter } from '../../schema-registry/administration.ts'
import { Formats } from '../../schema-registry/formats.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import { SchemaRegistry } from '../../schema-registry/registry.ts'
import type { Registry } from '../../schema-registry/review.ts'
import type { Value } from '../parsing/options.ts'
import type { CommandContext } from './command.ts'
import { remoteRegistry } from './registry-address.ts'

/** The registry of `--schema-registry` or of `--command-config`, or else the `_schemas` topic. */
export interface SchemaStore extends Registry {
  readonly isRemote: boolean
  /** Tests whether the registry can have any schemas. It requests no topic by name, which ACLs could deny. */
  mayHaveSchemas(): Promise<boolean>
  /** @throws Error if the cluster's registry is in an unknown place */
  requireRegistry(): Promise<void>
  /** @throws Error also if another registry owns the `_schemas` topic */
  requireWritable(): Promise<void>
}

const DESCRIBE_CONFIGS_VERSION = 4

type StoreCall = CommandContext<{ 'schema-registry'?: Value }>

/** The caller must close the store's `formats`. @throws UsageError for an invalid URL */
export async function openSchemaStore(call: StoreCall): Promise<SchemaStore> {
  const remote = remoteRegistry(call.commandConfig(), call.value('schema-registry'))
  if (remote !== undefined) {
    const exists = async (): Promise<void> => {}
    return {
      schemas: remote,
      formats: new Formats(),
      isRemote: true,
      mayHaveSchemas: async () => true,
      requireRegistry: exists,
      requireWritable: exists,
    }
  }
  const { brokers } = await call.kafka()
  const options = { brokers: () => brokers, clocks: systemClocks, logger: silentLogger }
  const schemas = new SchemaRegistry(options)
  const mayHaveSchemas = once(async () => {
    const topics = await brokers.withFailover(() => brokers.topics())
    return topics.some(({ name }) => name === SCHEMAS_TOPIC)
  })
  const requireRegistry = once(async () => {
    if (!(await mayHaveSchemas())) await requireSamsa(call)
  })
  return {
    schemas,
    formats: schemas.formats,
    isRemote: false,
    mayHaveSchemas,
    requireRegistry,
    requireWritable: () => requireRegistry().then(() => requireNoOtherWriter(brokers)),
  }
}

/** Only samsa's registry would read a new `_schemas` topic. */
async function requireSamsa(call: StoreCall): Promise<void> {
  if (await call.findTestApi()) return
  const { brokers } = await call.kafka()
  const nodeId = brokers.nodeIds[0]!
  const resource = {
    resourceType: ConfigResourceType.BROKER,
    resourceName: String(nodeId),
    configurationKeys: [SAMSA_MARKER],
  }
  const { results } = await brokers
    .broker(nodeId)
    .send(DescribeConfigsRequest, DescribeConfigsResponse, DESCRIBE_CONFIGS_VERSION, {
      resources: [resource],
    })
  if (results[0]!.configs.some(({ name }) => name === SAMSA_MARKER)) return
  throw new Error(
    `the cluster is not samsa, and shows no ${SCHEMAS_TOPIC} topic, so its schema registry is unknown. Specify it with --schema-registry URL, or with schema.registry.url in --command-config`,
  )
}

/** @throws Error that names the file */
export function readSchemaFile(file: string): string {
  try {
    return textOf(readNamedFile(absolutePath(file)))
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new Error(`${file}: ${code === 'ENOENT' ? 'no such file' : message}`, { cause: error })
  }
}
