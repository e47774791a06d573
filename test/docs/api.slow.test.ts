import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { apiReference } from '../../scripts/docs/api-reference.ts'

const page = readFileSync('docs/reference/api.md', 'utf8')

t.test('docs/reference/api.md is current', async (t) => {
  t.equal(page, apiReference(), 'run `npm run api` to update it')
})

t.test('docs/reference/api.md has a section for every export', async (t) => {
  const lists = readFileSync('src/index.ts', 'utf8').match(/\{[^}]*\}/g)!
  const names = lists.flatMap((list) => list.match(/\w+/g)!).filter((name) => name !== 'type')
  t.ok(names.includes('startBroker'))
  t.strictSame(
    names.filter((name) => !page.includes(`\n### ${name}\n`)),
    [],
  )
})
