// Summarizes the V8 coverage data of a test run by source folder.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { relative, sep } from 'node:path'

export const COVERAGE = 'build/coverage'
export const COVERAGE_DATA = `${COVERAGE}/v8`
const METRICS = ['lines', 'functions', 'branches']

/** Prints a table of folders and writes an HTML report. Files that no test loaded count as 0%. */
export function reportCoverage() {
  const args = [
    'node_modules/c8/bin/c8.js',
    'report',
    '--merge-async',
    '--all',
    '--src=build/src',
    '--include=build/src/**',
    '--exclude=build/src/tools/console/web/**',
    `--temp-directory=${COVERAGE_DATA}`,
    `--reports-dir=${COVERAGE}`,
    '--reporter=json-summary',
    '--reporter=html',
  ]
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit' })
  if (status !== 0) throw new Error(`c8 exited with ${status}`)

  const { total: _, ...files } = JSON.parse(
    readFileSync(`${COVERAGE}/coverage-summary.json`, 'utf8'),
  )
  const folders = new Map()
  for (const [file, summary] of Object.entries(files)) {
    const segments = relative('.', file).split(sep)
    // A file that only declares types compiles to nothing, so it does not map back to src/.
    if (segments[0] !== 'src') continue
    const depth = segments[1] === 'tools' ? 3 : 2
    for (const folder of [segments.slice(0, -1).slice(0, depth).join('/'), 'total']) {
      folders.set(folder, [...(folders.get(folder) ?? []), summary])
    }
  }
  const printRow = (name, cells) =>
    console.log(name.padEnd(30) + cells.map((cell) => `${cell}`.padStart(11)).join(''))
  printRow('folder', ['files', ...METRICS])
  for (const folder of [...folders.keys()].sort()) {
    const summaries = folders.get(folder)
    const sum = (metric, field) => summaries.reduce((sum, file) => sum + file[metric][field], 0)
    const percent = (metric) => (100 * sum(metric, 'covered')) / (sum(metric, 'total') || 1)
    printRow(folder, [summaries.length, ...METRICS.map((name) => `${percent(name).toFixed(1)}%`)])
  }
  console.log(`Report by file: ${COVERAGE}/index.html`)
}
