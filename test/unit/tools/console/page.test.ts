import { gunzipSync } from 'node:zlib'
import { t } from '#tap'
import { pageFiles } from '../../../../src/tools/console/page.ts'

/** Limit for the total gzipped size of the static files. */
const MAX_BYTES = 200_000

const files = await pageFiles()
const textOf = (name: string) => gunzipSync(files.get(name)!.gzip).toString()

t.test('the page stays within its size limit', async (t) => {
  const bytes = [...files.values()].reduce((sum, { gzip }) => sum + gzip.length, 0)
  t.ok(bytes <= MAX_BYTES, `${bytes} bytes`)
})

t.test('the bundle contains every referenced file and no inline scripts or styles', async (t) => {
  const html = textOf('index.html')
  const wanted = [...html.matchAll(/(?:src|href)="([^"]+)"/g)].map(([, name]) => name!)
  t.strictSame([...wanted, 'index.html'].sort(), [...files.keys()].sort())
  t.notMatch(html, /<script>|<style|\sstyle=|\son\w+=/)
  t.match(files.get('main.js'), { mediaType: /^text\/javascript/ })
})

t.test('the page loads no external resources', async (t) => {
  const addresses = /(?:url\(|@import\s|\bimport\(|fetch\()\s*["']?(?:https?:)?\/\//
  for (const name of files.keys()) t.notMatch(textOf(name), addresses, name)
})
