// `npm run commands`: regenerates the tables of docs/reference/cli.md.
import { readFileSync, writeFileSync } from 'node:fs'
import { withCommandTables } from './docs/commands.ts'

const PAGE = 'docs/reference/cli.md'

writeFileSync(PAGE, await withCommandTables(readFileSync(PAGE, 'utf8')))
