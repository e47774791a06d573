import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { AclIndex } from '../../../src/metadata/acl-index.js'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.js'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.js'
import { authorizerSettings } from '../../../src/security/acl/authorizer-settings.js'
import { StandardAuthorizer } from '../../../src/security/acl/standard-authorizer.js'
import { apacheKafkaHome, shortLivedJvmFlags } from '../apache-kafka/apache-kafka.js'
import type { QuestionSet } from './questions.js'

const PROGRAM = 'test/oracle/authorizer/AskAuthorizer.java'
const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const MAX_ANSWER_BYTES = 10_000_000

/** Returns the decisions of Apache Kafka's authorizer for each set: 1 for allowed, 0 for denied. */
export function apacheAnswers(sets: readonly QuestionSet[]): string[] {
  const classPath = join(apacheKafkaHome(), '*')
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'
  const args = [...shortLivedJvmFlags(), '-cp', classPath, quiet, PROGRAM]
  const { status, stdout, stderr } = spawnSync('java', args, {
    input: sets.map((set) => JSON.stringify(set)).join('\n'),
    encoding: 'utf8',
    maxBuffer: MAX_ANSWER_BYTES,
  })
  if (status !== 0) throw new Error(`${PROGRAM} ended with ${status}: ${stderr}`)
  return stdout.trimEnd().split('\n')
}

/** Returns the decisions of samsa's authorizer, in the same format. */
export function samsaAnswers({ settings, acls, questions }: QuestionSet): string {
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
  const responses = questions.map(({ operation, type, name, ...subject }) =>
    name === null
      ? authorizer.authorizeByResourceType(subject, operation, type)
      : authorizer.isAllowed(subject, operation, type, name),
  )
  return responses.map(Number).join('')
}

/** Returns the first query with different decisions, with its ACLs, or undefined. */
export function firstDifference(set: QuestionSet, theirs: string): object | undefined {
  const ours = samsaAnswers(set)
  const index = set.questions.findIndex((_, i) => ours[i] !== theirs[i])
  if (index < 0) return undefined
  const { settings, acls, questions } = set
  return { question: questions[index], apacheKafka: theirs[index], settings, acls }
}
