import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { AclIndex } from '../../../src/metadata/acl-index.ts'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { authorizerSettings } from '../../../src/security/acl/authorizer-settings.ts'
import { StandardAuthorizer } from '../../../src/security/acl/standard-authorizer.ts'
import { apacheKafkaHome, shortLivedJvmFlags } from '../apache-kafka/apache-kafka.ts'
import type { QuerySet } from './queries.ts'

const PROGRAM = 'test/oracle/authorizer/RunAuthorizer.java'
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const MAX_OUTPUT_BYTES = 10_000_000

/** Returns the decisions of Apache Kafka's authorizer for each set: 1 for allowed, 0 for denied. */
export function apacheKafkaDecisions(sets: readonly QuerySet[]): string[] {
  const classPath = join(apacheKafkaHome(), '*')
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'
  const args = [...shortLivedJvmFlags(), '-cp', classPath, quiet, PROGRAM]
  const { status, stdout, stderr } = spawnSync('java', args, {
    input: sets.map((set) => JSON.stringify(set)).join('\n'),
    encoding: 'utf8',
    maxBuffer: MAX_OUTPUT_BYTES,
  })
  if (status !== 0) throw new Error(`${PROGRAM} exited with code ${status}: ${stderr}`)
  return stdout.trimEnd().split('\n')
}

/** Returns the decisions of samsa's authorizer, in the same format. */
export function samsaDecisions({ settings, acls, queries }: QuerySet): string {
  const properties = { ...settings, 'authorizer.class.name': AUTHORIZER }
  const config = new BrokerConfig(new Map([...singleNodeProperties, ...Object.entries(properties)]))
  const index = new AclIndex()
  for (const acl of acls) index.add(acl)
  const authorizer = new StandardAuthorizer({
    ...authorizerSettings(config)!,
    acls: () => index,
    onDenial: () => {},
    onNotReady: () => {},
  })
  const decisions = queries.map(({ operation, type, name, ...subject }) =>
    name === null
      ? authorizer.authorizeByResourceType(subject, operation, type)
      : authorizer.isAllowed(subject, operation, type, name),
  )
  return decisions.map(Number).join('')
}

/** Returns the first query with different decisions, with its ACLs, or undefined. */
export function firstDifference(set: QuerySet, theirs: string): object | undefined {
  const ours = samsaDecisions(set)
  const index = set.queries.findIndex((_, i) => ours[i] !== theirs[i])
  if (index < 0) return undefined
  const { settings, acls, queries } = set
  return { query: queries[index], apacheKafka: theirs[index], settings, acls }
}
