import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { directoryWith } from '../../../../support/files.ts'

t.test('commands reject incomplete and contradictory options, and change nothing', async (t) => {
  await using broker = await startBroker({ seed: { topics: { a: { records: [{ value: 'x' }] } } } })
  for (const [line, message] of [
    ['produce a x --file f', /--file cannot be used with values/],
    ['produce a --file missing.txt', /--file missing.txt: no such file/],
    ['produce a x --tombstone --null-marker N', /--tombstone cannot be used with --null-marker/],
    ['produce a --raw --encoding latin1', /--raw cannot be used with --encoding/],
    ['produce a x --format json', /--format json: expected a format such as/],
    ['produce a x --key k --key-separator :', /only one of --key/],
    ['produce a x --key-separator=', /--key-separator must not be empty/],
    ['records a --until 1 --follow', /--follow cannot be used with an end position/],
    ['records a --max', /--max/],
    ['groups reset g --topic a', /--to PLACE is required/],
    ['groups reset g --topic a --to earliest --partition 7', /partition 7/],
    ['topics add-partitions a', /--num N is required/],
    ['users create u --password p --mechanism PLAIN', /expected SCRAM-SHA-256 or SCRAM-SHA-512/],
    ['-Q -t a', /unknown option '-Q'; use samsa topics describe/],
  ] as const) {
    const [name, ...args] = line.split(' ')
    await t.rejects(
      runCommand(name!, args, { SAMSA_BOOTSTRAP: broker.bootstrapServers }),
      { message },
      line,
    )
  }
  t.equal((await broker.topic('a').records()).length, 1)
  t.strictSame(await broker.groups(), [])
})

t.test('a rejected schema gets advice about --reference only if it lacks one', async (t) => {
  await using broker = await startBroker()
  for (const [file, text, advice] of [
    ['a.proto', 'import "b.proto"; message A {}', true],
    ['a.json', '{"$ref":"urn:example:b"}', true],
    ['a.avsc', '{"type":"array","items":"B"}', true],
    ['a.proto', 'import "google/protobuf/any.proto"; message A { optional B b = 1; }', false],
    ['a.proto', 'message', false],
  ] as const) {
    const path = join(directoryWith(t, { [file]: text }), file)
    const { message } = await runCommand('schemas', ['register', 's', path], {
      SAMSA_BOOTSTRAP: broker.bootstrapServers,
    }).catch((error) => error)
    t.match(message, /Invalid schema|imports b.proto/)
    t.equal(/register it and add --reference/.test(message), advice, text)
  }
})

t.test('a failed seed command names the files that it has loaded', async (t) => {
  await using broker = await startBroker({ controlPort: 0 })
  const directory = directoryWith(t, { 'a.yaml': 'topics: { a: {} }', 'b.yaml': 'topic: {}' })
  const files = ['a.yaml', 'b.yaml'].map((name) => join(directory, name))
  await t.rejects(
    runCommand('seed', files, { SAMSA_CONTROL_URL: broker.controlUrl }),
    /b.yaml: .*\(already loaded: .*a.yaml\)/,
  )
  t.strictSame(broker.topics(), ['a'])
})
