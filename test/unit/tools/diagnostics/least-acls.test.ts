import { parse } from 'yaml'
import { t } from '#tap'
import { aclName } from '../../../../src/security/acl/acl-codes.ts'
import { AclOperation, ResourceType } from '../../../../src/security/authorizer.ts'
import {
  type AclGrant,
  aclEntries,
  flowYaml,
  kafkaAclsOptions,
} from '../../../../src/tools/diagnostics/acls/acl-text.ts'
import { leastAcls } from '../../../../src/tools/diagnostics/acls/least-acls.ts'
import { namesCovering } from '../../../../src/tools/diagnostics/acls/pattern-names.ts'
import {
  AccessHistory,
  MAX_RESOURCES,
} from '../../../../src/tools/diagnostics/history/access-history.ts'
import { neededAcls } from '../../../../src/tools/embedded/nodes/security/needed-acls.ts'
import { bindingsOf } from '../../../../src/tools/embedded/options/acl-rule.ts'

const UUID = '3f2a9c1e-77b0-4d5e-8a1b-0c9d8e7f6a5b'

/** Takes and returns texts such as `READ TOPIC orders`. A prefix ends with `…`. */
function reduce(...texts: string[]): string[] {
  const used = texts.map((text) => {
    const [operation, type, resourceName] = text.split(' ') as ['READ', 'TOPIC', string]
    return { operation: AclOperation[operation], type: ResourceType[type], resourceName }
  })
  return leastAcls(used).flatMap(({ type, name, isPrefix, operations }) =>
    operations.map(
      (each) =>
        `${aclName('operation', each)} ${aclName('resourceType', type)} ${name}${isPrefix ? '…' : ''}`,
    ),
  )
}

t.test('implied operations are omitted', async (t) => {
  t.strictSame(reduce('DESCRIBE TOPIC a', 'READ TOPIC a', 'DESCRIBE TOPIC b', 'CREATE TOPIC b'), [
    'READ TOPIC a',
    'CREATE TOPIC b',
    'DESCRIBE TOPIC b',
  ])
  t.strictSame(reduce('DESCRIBE_CONFIGS TOPIC a', 'ALTER_CONFIGS TOPIC a'), [
    'ALTER_CONFIGS TOPIC a',
  ])
  const idempotent = 'IDEMPOTENT_WRITE CLUSTER kafka-cluster'
  t.strictSame(reduce(idempotent, 'WRITE TOPIC a'), ['WRITE TOPIC a'])
  t.strictSame(reduce(idempotent, 'READ TOPIC a'), ['READ TOPIC a', idempotent])
})

t.test('variable names become prefixes', async (t) => {
  for (const random of [`${UUID}-1`, '1767225600000', '9f86d081', 'k3j5h2l9q'])
    t.strictSame(reduce(`WRITE TRANSACTIONAL_ID shop-${random}`), ['WRITE TRANSACTIONAL_ID shop-…'])
  t.strictSame(reduce('WRITE TRANSACTIONAL_ID v2-tx-0', 'WRITE TRANSACTIONAL_ID v2-tx-12'), [
    'WRITE TRANSACTIONAL_ID v2-tx-…',
  ])
  t.strictSame(
    reduce(
      'READ GROUP app',
      'WRITE TOPIC app-store-changelog',
      'READ TOPIC app-by-key-repartition',
      'READ TOPIC app-input',
      'DESCRIBE TOPIC app-x',
      'WRITE TOPIC other-store-changelog',
    ),
    [
      'READ TOPIC app-…',
      'WRITE TOPIC app-…',
      'WRITE TOPIC other-store-changelog',
      'READ GROUP app',
    ],
  )
})

t.test('stable names stay literal, and no name becomes a wildcard', async (t) => {
  const stable = [
    'READ TOPIC orders-20270105',
    'READ TOPIC s3v2beta1x',
    'READ TOPIC shard-1',
    'READ TOPIC shard-2',
    'READ GROUP billing-1',
    'READ GROUP billing-2',
    'WRITE TRANSACTIONAL_ID tx-0',
  ]
  t.strictSame(reduce(...stable), stable)
  t.strictSame(reduce(`READ GROUP _${UUID}`), [`READ GROUP _${UUID}`])
  t.strictSame(reduce('READ GROUP *', 'READ TOPIC *', 'READ GROUP '), ['READ GROUP *…'])
})

t.test('the printed forms keep any name', async (t) => {
  for (const resourceName of ['true', '12', 'a, b', "it's #1", 'a`b\n\u202e', '-x', 'é😀']) {
    for (const resourceType of ['GROUP', 'USER']) {
      const resource = { resourceType, resourceName, patternType: 'PREFIXED' as const }
      const line = flowYaml(
        aclEntries({
          principal: 'User:CN=a,O=b',
          operations: ['DESCRIBE_CONFIGS'],
          ...resource,
        })[0],
      )
      t.notMatch(line, /[`\n\u202e]/)
      t.strictSame(bindingsOf(parse(line)), [
        {
          principal: 'User:CN=a,O=b',
          host: '*',
          operation: 'DESCRIBE_CONFIGS',
          permissionType: 'ALLOW',
          ...resource,
        },
      ])
    }
  }
  const grant: AclGrant = {
    principal: 'User:a',
    operations: ['DESCRIBE_CONFIGS'],
    resourceType: 'GROUP',
    resourceName: '-$x',
    patternType: 'PREFIXED',
  }
  t.equal(
    kafkaAclsOptions(grant),
    "--add --allow-principal User:a --operation DescribeConfigs --group='-$x' --resource-pattern-type prefixed",
  )
})

t.test('the notes state what the list lacks', async (t) => {
  const history = new AccessHistory()
  const subject = { principal: 'User:a', clientAddress: '', apiKey: 0 }
  const add = (type: ResourceType, name: string) =>
    history.add(subject, AclOperation.WRITE, type, name, true)
  add(ResourceType.TRANSACTIONAL_ID, UUID)
  add(ResourceType.GROUP, 'app')
  add(ResourceType.TOPIC, 'app-a-repartition')
  const { notes } = neededAcls([history], {})
  t.match(
    notes.join('\n'),
    /covers only.*\n.*needs read to restore.*delete to purge.*\n.*random from its start/,
  )
  for (let i = 3; i < MAX_RESOURCES; i++) add(ResourceType.TOPIC, `t${i}`)
  t.notOk(history.isIncomplete)
  add(ResourceType.TOPIC, 'one-more')
  t.equal([...history].length, MAX_RESOURCES)
  const full = neededAcls([history], {})
  t.notOk(full.isComplete)
  t.match(full.notes[1], /incomplete/)
})

t.test('the requests of a broker in another process are omitted', async (t) => {
  const history = new AccessHistory()
  const subject = {
    principal: 'User:ANONYMOUS',
    clientAddress: '',
    apiKey: 1,
    clientId: 'broker-2-fetcher-0',
  }
  history.add(subject, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, 'kafka-cluster', true)
  t.strictSame([...history], [])
})

t.test('a pattern is covered by the fixed start of each alternative', async (t) => {
  const cases: Record<string, string | undefined> = {
    '^data\\..*': 'data.*',
    'data[.]\\d+': 'data.*',
    'data.*': 'data*',
    'orders?-eu': 'order*',
    'ab{0,2}': 'a*',
    'ab+': 'ab*',
    '^orders$': 'orders',
    '(^a.*)|(^b-[|(]x)': 'a* b-*',
    '^(?:a|b.*)$': 'a b*',
    'app-(a|b)': 'app-*',
    '(a|b)-(c|d)': undefined,
    '(a)?': undefined,
    'a.*|.*b': undefined,
    '(?i)orders.*': undefined,
  }
  for (const [pattern, expected] of Object.entries(cases)) {
    const names = namesCovering(pattern)?.map(({ name, isPrefix }) => name + (isPrefix ? '*' : ''))
    t.equal(names?.join(' '), expected, pattern)
  }
})
