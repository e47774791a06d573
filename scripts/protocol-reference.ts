// npm run protocol: regenerates docs/protocol.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { protocolPages } from './docs/protocol-pages/pages.ts'

const folder = 'docs/protocol'
const pages = await protocolPages()
rmSync(folder, { recursive: true, force: true })
mkdirSync(folder)
for (const [name, text] of pages) writeFileSync(join(folder, name), text)
