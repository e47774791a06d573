import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import * as samsa from '../../src/index.ts'

const page = readFileSync('docs/troubleshooting/tests.md', 'utf8')
const entries = page.split(/^### /m).slice(1)

const sourceOf = (directory: string): string =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => readFileSync(join(directory, path), 'utf8'))
    .join('\n')

const source = ['src/tools/embedded', 'src/tools/diagnostics', 'src/tools/library']
  .map(sourceOf)
  .join('\n')

t.test('every error class of the test API has an entry', async (t) => {
  const exported = Object.keys(samsa).filter((name) => name.endsWith('Error'))
  const declared: readonly string[] = source.match(/(?<=class )\w+(?= extends \w*Error\b)/g) ?? []
  t.ok(declared.includes('OverlappingTestsError'), 'classes that are not exported are found')
  const missing = [...exported, ...declared].filter(
    (name) => !entries.some((entry) => entry.includes(`\`${name}\``)),
  )
  t.strictSame(missing, [])
})

t.test('the messages in headings and tables occur in the source', async (t) => {
  const fragments = (page.match(/^### .*|^\| [^|]*/gm) ?? [])
    .flatMap((line) => line.match(/`[^`]+`/g) ?? [])
    .flatMap((message) => message.slice(1, -1).split('…'))
    .map((fragment) => fragment.trim())
  t.ok(fragments.length > entries.length, 'the messages are found')
  const missing = fragments.filter((each) => !source.includes(each))
  t.strictSame(missing, [])
})
