import { readdirSync, readFileSync } from 'node:fs'
import { t } from '#tap'
import { protocolPages } from '../../scripts/docs/protocol-pages/pages.ts'

t.test('docs/protocol is up to date (npm run protocol)', async (t) => {
  const pages = await protocolPages()
  t.strictSame(readdirSync('docs/protocol').sort(), [...pages.keys()].sort())
  for (const [name, text] of pages) {
    t.ok(readFileSync(`docs/protocol/${name}`, 'utf8') === text, `${name} is up to date`)
  }
})
