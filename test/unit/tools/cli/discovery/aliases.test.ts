import { t } from '#tap'
import { readAliases } from '../../../../../src/tools/cli/discovery/bootstrap.ts'
import { directoryWith } from '../../../../support/files.ts'

t.test('an alias file can have a byte order mark, or be Latin-1', async (t) => {
  const text = 'köln=kafka1:9092\r\n'
  for (const content of [
    Buffer.from(text),
    Buffer.from(`\ufeff${text}`),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.from(text, 'latin1'),
  ]) {
    const XDG_CONFIG_HOME = directoryWith(t, { 'samsa/brokers.properties': content })
    t.strictSame([...readAliases({ XDG_CONFIG_HOME })], [['köln', 'kafka1:9092']])
  }
})
