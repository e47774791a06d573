import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { FILE, Machine } from './machine.ts'

const FILES = {
  [`a/${FILE}`]: 'port: 0\nseed: [events.jsonl, seeds/topics.yaml]',
  'a/events.jsonl': '{"id":"a"}\n',
  'a/seeds/topics.yaml':
    'topics: { events: { valueSchema: { file: ../event.proto, message: Event, protoPath: ../vendor } } }',
  'a/event.proto':
    'syntax = "proto3"; import "id.proto"; message Meta { bool b = 1; } message Event { string id = 1; }',
  'a/vendor/id.proto': 'syntax = "proto3"; message Id {}',
  'a/later.yaml': 'topics: { later: { valueSchema: { file: event.proto, protoPath: [vendor] } } }',
  'a/src/rows.jsonl': '{"id":"b"}\n',
  'a/src/flags.bin': '\x09abcdefgh\n',
  'a/src/flags.jsonl': '{"b":true}\n',
}
const SILENT = { exitCode: 0, stderr: '' }

t.test("commands use the schemas of the project's broker, and of its later seeds", async (t) => {
  await using machine = new Machine(t, FILES)
  const run = (line: string) => machine.run('a/src', line)
  t.match(await run('up'), SILENT)
  t.match(await run('produce events --file rows.jsonl'), SILENT)
  t.match(await run('consume events -e'), { ...SILENT, stdout: '{"id":"a"}\n{"id":"b"}\n' })
  t.match(await run('consume events -e --raw'), { stdout: '\n\x01a\n\n\x01b\n' })
  t.match(await run('seed ../later.yaml'), SILENT)
  t.match(await run('produce later --file flags.jsonl'), SILENT)
  t.match(await run('consume later -e --raw'), { stdout: '\x08\x01\n' })
  t.match(await run('produce later --file rows.jsonl'), {
    exitCode: 1,
    stderr: /"id" is unknown. The message Event has these fields.*event.proto .*run samsa up/s,
  })
  await run('produce events --raw --file flags.bin')
  t.match(await run('records events'), {
    stderr: /it does not match the given schema: .*wire type/,
  })
})

t.test(
  "commands for a local broker without a project use the project file's schemas",
  async (t) => {
    await using machine = new Machine(t, { ...FILES, 'b/empty': '' })
    const { stdout } = await machine.run('b', 'start --background --no-project --port 0 --json')
    const run = (line: string) =>
      machine.run('a/src', `${line} --bootstrap ${JSON.parse(stdout).bootstrapServers}`)
    t.match(await run('produce events --file rows.jsonl'), SILENT)
    t.match(await run('consume events -e --raw'), { stdout: '\n\x01b\n' })
  },
)

t.test('commands for another cluster use the schemas of the project file', async (t) => {
  await using machine = new Machine(t, FILES)
  await using other = await startBroker()
  const run = (line: string) =>
    machine.run('a/src', `${line} --bootstrap ${other.bootstrapServers}`)
  t.match(await run('produce events --file rows.jsonl'), SILENT)
  t.equal((await other.topic('events').records())[0]!.value, '\n\x01b')
  t.match(await run('consume events -e'), { ...SILENT, stdout: '{"id":"b"}\n' })
  machine.write({ 'a/event.proto': 'message {' })
  t.match(await run('produce events x'), { exitCode: 1, stderr: /event.proto.*--skip-schemas/s })
  t.match(await run('consume events -e'), {
    exitCode: 0,
    stderr: /warning: cannot read the schemas/,
  })
})
