// Everyday tasks, written as a user of rpk, kcat or kafkactl would.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { type BrokerOptions, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { type Teardown, temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const START_MS = Date.UTC(2100, 0)
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}
/** Partition 0 has a, b and c, and partition 1 has d, e and f, each a second after the previous one. */
const seed = {
  topics: {
    orders: {
      partitions: 2,
      configs: { 'message.timestamp.after.max.ms': START_MS },
      records: [...'abcdef'].map((value, i) => {
        return { value, partition: Math.floor(i / 3), timestamp: START_MS + 1000 * i }
      }),
    },
  },
}

async function setUp(t: Teardown, options: BrokerOptions = {}) {
  const broker = await startBroker({ seed, ...options })
  t.teardown(() => broker.close())
  const notices: string[] = []
  const runner = (isTerminal: boolean) => async (line: string) => {
    const [name, ...args] = line.split(' ')
    let output = ''
    const write = async (data: string | Uint8Array) => {
      output += data
    }
    const streams = { write, notify: (text: string) => notices.push(text), isTerminal }
    const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
    const lines = await runCommand(name!, args, environment, (text) => write(`${text}\n`), streams)
    return (output + lines.join('\n')).trimEnd()
  }
  return { broker, notices, terminal: runner(true), piped: runner(false) }
}

t.test('one sentence confirms a change on a terminal, and a pipe gets the table', async (t) => {
  const { terminal, piped } = await setUp(t)
  const sentences = {
    'topic create t -p 2 -r 1 -c retention.ms=5': 'created topic t with 2 partitions',
    'topic add-partitions t -n 3': 'altered topic t: it has 5 partitions',
    'topic alter-config t -d retention.ms': 'altered topic t: unset retention.ms',
    'config set topic t segment.ms=9': 'altered topic t: set segment.ms',
    'group commit g orders=1': 'committed orders=1 for group g; its lag is 4',
    'group seek g --to end -p 1': 'reset group g to end in 1 partition; its lag is 2',
  }
  for (const [line, sentence] of Object.entries(sentences)) t.equal(await terminal(line), sentence)
  t.match(await piped('topics create u'), /^PARTITION +LEADER .*\n +0 /)
  t.match(await piped('topic describe t -c'), /^retention\.ms=-1$/m)
  t.match(await piped('cluster info'), /^cluster \S{22}: 1 broker.*^t +5 +1 +0 +0$/ms)
  t.equal(await piped('topic rm t u'), 'deleted topic t\ndeleted topic u')
})

t.test('consume reads the requested range', async (t) => {
  const { piped, notices } = await setUp(t)
  const cases = {
    '-e': 'abcdef',
    '-n 4': 'abcd',
    '-n 0 -o :end': 'abcdef',
    '-o -1 -e': 'cf',
    '-o -9 -p 1 -e': 'def',
    '-o +2 -e': 'cf',
    '-o 1:2': 'be',
    '--offset 1=1 -e': 'ef',
    '--tail 2': 'ef',
    '--tail 1 --until 2': 'e',
    [`-o @${START_MS / 1000 + 2}:end`]: 'cdef',
    [`-o s@${START_MS + 1000} -o e@${START_MS + 4000}`]: 'bcd',
    '--to-timestamp 2100-01-01T00:00:02Z': 'ab',
  }
  for (const [options, values] of Object.entries(cases)) {
    t.equal(await piped(`consume orders -f %v ${options}`), values, options)
  }
  t.equal(JSON.parse(await piped('records orders -n 1 --format json')).records.length, 1)
  t.equal(JSON.parse(await piped('records orders --max 1 --json')).records.length, 1)
  t.strictSame(notices, [])
  await t.rejects(piped('consume orders --offset 0=1 --offset 1=1'), /only one partition/)
  await t.rejects(piped('consume orders -f %v{hex}'), /unknown token %v\{/)
})

t.test('consume waits for new records', async (t) => {
  const { broker, piped } = await setUp(t)
  const output = piped('consume orders -o end -n 1 -f %s')
  await until(() => broker.journal.entries({ api: 'Fetch' }).length > 0, 'a fetch')
  await piped('produce orders new')
  t.equal(await output, 'new')
})

t.test('a group commits exactly the printed records, and its lag is shown', async (t) => {
  const { terminal, piped, notices } = await setUp(t)
  t.equal(await piped('consume orders -g g -n 2 -f %s'), 'ab')
  t.match(await terminal('groups'), /^GROUP +TYPE +STATE +MEMBERS +LAG\ng +classic +Empty +0 +4$/)
  t.match(
    await terminal('group describe g'),
    /lag 4\n\nTOPIC.*\norders +0 +2 +1\norders +1 +0 +3\n\nAge: /,
  )
  t.equal(await piped('groups describe g'), 'g: classic, Empty, 0 members')
  t.match(await piped('groups'), /MEMBERS\ng +classic +Empty +0$/)
  t.equal(await piped('groups --lag'), await terminal('groups'))
  t.strictSame(notices, [])
  await piped('reset offset g --oldest')
  t.equal(await piped('consume orders -g g -e -f %s'), 'cdef')
  t.equal(await piped('consume orders -g g -e -f %s'), '')
  await t.rejects(piped('consume orders -g g -o 1'), /samsa groups reset/)
})

t.test('a group is listed even if its lag is unavailable', async (t) => {
  const { broker, terminal, piped, notices } = await setUp(t)
  await piped('group commit g orders=1')
  broker.faults.error('ListOffsets', 'TOPIC_AUTHORIZATION_FAILED')
  t.match(await terminal('groups'), /^g +classic +Empty +0 +-$/m)
  assertMatch(t, notices, [/^the lag of group g is unknown/])
})

t.test('in a script, the group commands do not use up a fault', async (t) => {
  const { broker, piped } = await setUp(t)
  await piped('group commit g orders=1')
  const fault = broker.faults.error('OffsetFetch', 'GROUP_AUTHORIZATION_FAILED')
  for (const line of ['groups', 'groups --json', 'groups describe g']) await piped(line)
  t.equal(fault.hits, 0)
  await fault.stop()
})

t.test('a group without topics has no lag', async (t) => {
  const { terminal, piped } = await setUp(t)
  for (const line of ['produce t x', 'consume t -g g -e', 'topic rm t']) await piped(line)
  t.match(await terminal('groups'), /^g +classic +Empty +0 +-$/m)
})

t.test('group seek reads a timestamp as rpk does', async (t) => {
  const { piped } = await setUp(t)
  await piped(`group seek g --topics orders --to ${START_MS + 4000}`)
  t.equal(await piped('consume orders -g g -e'), 'e\nf')
})

t.test('ambiguous arguments are refused or reported', async (t) => {
  const { broker, piped, notices } = await setUp(t)
  const refusals = {
    'consume orders -p 0 -p 1 -e': /^--partition takes one value/,
    'records orders --key a --key b': /^--key takes one value/,
    'produce orders x -p 0 -p 1': /^--partition takes one value/,
    'produce orders x -k a -k b': /^--key takes one value/,
    'groups offsets g -t a -t b': /^--topic takes one value/,
    'consume orders -e -kb': /^-kb is ambiguous. To select the key 'b', write --key b/,
    'consume orders -ke': /^-ke is ambiguous/,
    'records orders --format yaml': /^--format yaml: expected json, or tokens/,
  }
  for (const [line, message] of Object.entries(refusals))
    await t.rejects(piped(line), { message }, line)
  t.equal(await broker.topic('orders').count(), 6)
  t.equal(await piped('consume orders -p 1 -p 1 -e'), 'd\ne\nf')
  await piped('produce t x -H sig:YQ==')
  assertMatch(t, notices, [/--header sig=YQ==$/])
  await t.rejects(piped('topics create u 3'), /--partitions/)
  t.equal(await piped('records orders --from earliest --from 1 -f %s'), 'bcef')
})

t.test('produce writes tombstones, keyed lines and headers', async (t) => {
  const { terminal, piped, notices } = await setUp(t)
  t.equal(
    await piped('produce t -k a --tombstone'),
    'created topic t and produced 1 tombstone (partition 0, offset 0)',
  )
  t.equal(
    await piped('produce t é→x→y c→ -K → -Z -H h:1'),
    'produced 2 records to t (partition 0, offsets 1-2)',
  )
  await piped('produce t d: -f %k:%v\\n')
  t.equal(await piped('records t -f %k,%s,%S,%h;'), 'a,,-1,;é,x→y,5,h=1;c,,-1,h=1;d,,0,;')
  for (const run of [terminal, piped])
    t.match(await run('records t'), /VALUE +HEADERS\n.* a +\(tombstone\)\n.* x→y +h=1\n/)
  t.match(await terminal('consume t -e'), / c +\(tombstone\)\n {2}headers: h=1\n/)
  await t.rejects(
    piped('produce t a:1 b -K:'),
    /value 2: the key separator ":" is missing; nothing/,
  )
  await t.rejects(piped('produce t x -k a --tombstone'), /takes no value/)
  t.strictSame(notices, [])
})

t.test('keyed lines keep their bytes, and a schema skips tombstones', async (t) => {
  const { piped } = await setUp(t)
  const file = join(temporaryDirectory(t), 'input')
  writeFileSync(file, Buffer.of(0xff, 9, 0xfe))
  await piped(`produce bytes -K \\t -l ${file} --raw`)
  t.match(JSON.parse(await piped('consume bytes -eJ')), { keyBase64: '/w==', valueBase64: '/g==' })
  writeFileSync(file, '"int"')
  await piped(`registry schema create n --schema ${file} --type avro`)
  const options = '-K: -Z --key-subject n --value-subject n'
  await t.rejects(piped(`produce t 1: 2:x ${options}`), { message: /^value 2: / })
  await piped(`produce t 1: 2:3 ${options}`)
  t.equal(await piped('records t --raw -f %K,%S;'), '6,-1;6,6;')
})

t.test('trim deletes only the records before a position', async (t) => {
  const { piped } = await setUp(t)
  await t.rejects(piped('topic trim-prefix orders'), /--before PLACE is required/)
  await t.rejects(piped('topic trim orders -o 4'), /orders-0 ends at offset 3.*nothing was deleted/)
  await t.rejects(piped('topic trim orders -o 0=1 -o 1=1'), /specify one position/)
  await piped('topic trim-prefix orders -o 1')
  await piped('delete records orders --offset 1=2')
  t.equal(await piped('records orders -f %s'), 'bcf')
})

t.test('users are created, listed and deleted', async (t) => {
  const { piped } = await setUp(t)
  t.match(await piped('acl user create a -p x --mechanism scram-sha-512'), /^created user a/)
  t.match(await piped('security user update a --new-password y'), /^changed the password/)
  t.match(await piped('user ls'), /\na +SCRAM-SHA-256,SCRAM-SHA-512$/)
  await piped('delete user a')
  t.equal(await piped('users --json'), '{"users":[]}')
  await t.rejects(piped('user rm a'), /user a has no SCRAM credentials/)
  await t.rejects(piped('acl list'), /--set authorizer\.class\.name=/)
})

t.test('ACLs are created, filtered and deleted', async (t) => {
  const { piped } = await setUp(t, { config: AUTHORIZER })
  const rows = async (options: string) =>
    (await piped(`acls ${options}`)).replace(/ +/g, ' ').split('\n').slice(1)
  t.equal(
    await piped('acl create --allow-principal a --operation read,describe -t t -g g'),
    'created 4 ACLs for User:a',
  )
  await piped('create acl -p User:CN=b,O=c --deny -o write -t t --pattern prefixed --host 10.0.0.1')
  const denied = 'User:CN=b,O=c DENY WRITE TOPIC t PREFIXED 10.0.0.1'
  t.strictSame(await rows('-t tx,ty --pattern match'), [denied])
  t.strictSame(await rows('-g g -o read'), ['User:a ALLOW READ GROUP g LITERAL *'])
  await t.rejects(piped('acl delete'), /--principal or .* is required/)
  await t.rejects(piped('acl create -p a -t t'), /--operation is required/)
  t.equal(await piped('acl delete --deny-principal a'), 'deleted 0 ACLs')
  t.equal(await piped('acl delete --principal a'), 'deleted 4 ACLs for User:a')
  t.strictSame(await rows('list'), [denied])
})

t.test('a spelling that differs from the original, or has no effect, gets a notice', async (t) => {
  const { broker, piped, terminal, notices } = await setUp(t, { controlPort: 0 })
  const file = join(temporaryDirectory(t), 'lines')
  writeFileSync(file, 'a\n\n\nb\n')
  const cases: Record<string, RegExp[]> = {
    'consume orders -e --print-keys': [/^--print-keys has no effect in a pipe/],
    'records orders --print-partitions -f %s': [/no effect with this format/],
    'consume orders -e --print-keys -f %k': [],
    'consume orders -e --print-headers --json': [],
    'consume orders -e -k b': [],
    'records orders --read-committed --uncommitted': [/^--read-committed has no effect/],
    [`-P -t t -l ${file} -k a`]: [/murmur2_random/, /^blank lines/],
    [`produce t --file ${file} -k a`]: [],
    'groups reset g --to 0 -t orders --all-topics': [/^--all-topics has no effect/],
    [`groups offsets g -t t --control ${broker.controlUrl}`]: [],
  }
  for (const [line, expected] of Object.entries(cases)) {
    await piped(line)
    assertMatch(t, notices.splice(0), expected, line)
  }
  await terminal('consume orders -e --print-keys')
  t.same(notices, [])
})

t.test('a reset applies to each of the given partitions', async (t) => {
  const { piped, terminal } = await setUp(t)
  await piped('topics alter orders -p 3')
  await t.rejects(piped('groups reset g --to latest -t orders -p 7 -p 1'), { message: /7/ })
  t.match(
    await terminal('groups reset g --to latest -t orders -p 0 -p 1'),
    /2 partitions; its lag is 0/,
  )
})

t.test('lists of ACL options are trimmed, and a deletion reads a name as literal', async (t) => {
  const { broker, piped, notices } = await setUp(t, { config: AUTHORIZER })
  const lists = ['--principal', 'a, b', '--operation', 'read', '--topic', 'x , y']
  await runCommand('acls', ['create', ...lists, '-b', broker.bootstrapServers], {})
  await t.rejects(piped('acls create -p a, -o read -t x'), { message: /is empty/ })
  t.equal(await piped('acls delete -p b -t x,y'), 'deleted 2 ACLs for User:b')
  t.same(notices, [])
  await piped('acls create -p a -o read -t x --pattern prefixed')
  const rows = async () => (await piped('acls')).replace(/ +/g, ' ').split('\n').slice(1).sort()
  const prefixed = 'User:a ALLOW READ TOPIC x PREFIXED *'
  const other = 'User:a ALLOW READ TOPIC y LITERAL *'
  t.equal(await piped('acls delete -p a -t x'), 'deleted 1 ACL for User:a')
  t.strictSame(await rows(), [prefixed, other])
  t.match(notices.splice(0).join(), /^1 prefixed ACL with that name remained.* --pattern any$/)
  t.match(await piped('acls -t x'), /PREFIXED/, 'a list has every pattern type')
  t.equal(await piped('acls delete -p a -t x --pattern any'), 'deleted 1 ACL for User:a')
  t.strictSame(await rows(), [other])
  await piped('acls create -p a -o read -t x --pattern prefixed')
  t.equal(await piped('acls delete -p a'), 'deleted 2 ACLs for User:a', 'without a name')
  t.same(notices, [])
})
