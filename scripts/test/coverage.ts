// Summarizes the V8 coverage data of a test run by source folder.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { relative, sep } from 'node:path'

export const COVERAGE = 'build/coverage'
export const COVERAGE_DATA = `${COVERAGE}/v8`
const METRICS = ['lines', 'functions', 'branches'] as const

type Metric = (typeof METRICS)[number]
type Summary = Record<Metric, { readonly covered: number; readonly total: number }>

/** Prints a table of folders and writes an HTML report. Files that no test loaded count as 0%. */
export function reportCoverage(): void {
  const args = [
    'node_modules/c8/bin/c8.js',
    'report',
    '--merge-async',
    '--all',
    '--src=src',
    '--include=src/**',
    '--exclude=src/tools/*/web/**',
    '--exclude=**/*.d.ts',
    `--temp-directory=${COVERAGE_DATA}`,
    `--reports-dir=${COVERAGE}`,
    '--reporter=json-summary',
    '--reporter=html',
  ]
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit' })
  if (status !== 0) throw new Error(`c8 exited with ${status}`)

  const { total: _, ...files }: Record<string, Summary> = JSON.parse(
    readFileSync(`${COVERAGE}/coverage-summary.json`, 'utf8'),
  )
  const folders = new Map<string, Summary[]>()
  for (const [file, summary] of Object.entries(files)) {
    const segments = relative('.', file).split(sep)
    const depth = segments[1] === 'tools' ? 3 : 2
    for (const folder of [segments.slice(0, -1).slice(0, depth).join('/'), 'total']) {
      folders.getOrInsert(folder, []).push(summary)
    }
  }
  const printRow = (name: string, cells: readonly (string | number)[]): void =>
    console.log(name.padEnd(30) + cells.map((cell) => `${cell}`.padStart(11)).join(''))
  printRow('folder', ['files', ...METRICS])
  for (const folder of [...folders.keys()].sort()) {
    const summaries = folders.get(folder)!
    const sum = (metric: Metric, field: 'covered' | 'total'): number =>
      summaries.reduce((sum, file) => sum + file[metric][field], 0)
    const percent = (metric: Metric): number =>
      (100 * sum(metric, 'covered')) / (sum(metric, 'total') || 1)
    printRow(folder, [summaries.length, ...METRICS.map((name) => `${percent(name).toFixed(1)}%`)])
  }
  console.log(`Report by file: ${COVERAGE}/index.html`)
}
