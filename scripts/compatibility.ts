// npm run compatibility: regenerates COMPATIBILITY.md, and its headline in README.md.
import { readFileSync, writeFileSync } from 'node:fs'
import { compatibility } from './docs/compatibility.ts'
import { kafkaSuiteHeadline } from './docs/kafka-suite.ts'

writeFileSync('COMPATIBILITY.md', await compatibility())
const readme = readFileSync('README.md', 'utf8')
writeFileSync('README.md', readme.replace(/^samsa passes .*$/m, kafkaSuiteHeadline))
