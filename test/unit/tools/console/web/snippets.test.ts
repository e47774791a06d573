import { execFileSync } from 'node:child_process'
import { t } from '#tap'
import { SNIPPETS } from '../../../../../src/tools/console/web/topics/snippets.ts'
import { displayBytes } from '../../../../../src/tools/record-io/display/display-bytes.ts'
import { containing } from '../../../../support/assert-match.ts'
import { skipOnWindows } from '../../../../support/platform.ts'

const display = (bytes: string | Buffer | null) =>
  displayBytes(typeof bytes === 'string' ? Buffer.from(bytes) : bytes, 1000)

const record = {
  topic: 'orders',
  partition: 2,
  offset: 7,
  key: display("it's\na key"),
  value: display('{"a": "$HOME `x`"}\n'),
  headers: [{ name: 'trace', value: display('é "1"') }],
}

t.test(
  'the kcat snippet passes the exact bytes through the shell',
  skipOnWindows('the snippet is for bash'),
  async (t) => {
    const run = (command: string, name = 'kcat') =>
      execFileSync('bash', ['-c', `kcat() { printf '<%s>' "$@"; ${name}; }; ${command}`]).toString()
    const options = '<-P><-b><h:1><-t><orders><-H><trace=é "1"><-D><\\x01\\x02\\x01>'
    const command = SNIPPETS['kcat, send'](record, 'h:1')
    t.equal(run(command, 'cat'), `${options}<-k><it's\na key>{"a": "$HOME \`x\`"}\n`)
    const bytes = {
      ...record,
      headers: [],
      key: display(null),
      value: display(Buffer.of(0xff, 0x0a)),
    }
    t.match(
      SNIPPETS['kcat, send'](bytes, 'h:1'),
      /base64 -d <<< '\/wo=' \| kcat -P -b h:1 -t orders -D/,
    )
    const tombstone = { ...record, headers: [], value: display(null) }
    t.match(SNIPPETS['kcat, send'](tombstone, 'h:1'), / -K '\\x01' -Z$/)
    const sent = `it's\na key\u0001`
    t.equal(run(SNIPPETS['kcat, send'](tombstone, 'h:1'), 'cat').split('>').at(-1), sent)
    t.match(SNIPPETS['kcat, read'](record, 'h:1'), 'kcat -C -b h:1 -t orders -p 2 -o 7 -c 1 -J')
  },
)

t.test('quotes strings for each language', async (t) => {
  t.match(SNIPPETS.kafkajs(record, 'a:1,b:2'), /brokers: \["a:1","b:2"\]/)
  t.match(SNIPPETS.kafkajs(record, 'a:1'), /key: "it's\\na key",/)
  t.match(SNIPPETS.Python(record, 'a:1'), containing('headers=[("trace", "é \\"1\\"")],'))
  t.match(SNIPPETS.Java(record, 'a:1'), containing('add("trace", "é \\"1\\"".getBytes(UTF_8));'))
})
