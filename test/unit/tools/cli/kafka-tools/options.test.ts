import { t } from '#tap'
import { parseToolOptions } from '../../../../../src/tools/cli/kafka-tools/options.ts'

const TABLE = {
  list: { help: '' },
  topic: { value: 'NAME', help: '' },
  state: { value: 'STATE', isValueOptional: true, help: '' },
}

t.test('a tool handles missing, optional and superfluous values', async (t) => {
  const warnings: string[] = []
  const parse = (line: string) =>
    parseToolOptions(TABLE, line.split(' '), (text) => warnings.push(text))
  t.throws(() => parse('--topic'), /Option topic requires an argument/)
  t.ok(parse('--state').has('state'))
  t.ok(parse('--state --list').has('list'))
  t.strictSame(parse('--state Stable -- --list').args, ['--list'])
  t.ok(parse('--list=no').has('list'))
  t.strictSame(warnings, ["--list takes no value, so 'no' is ignored"])
})
