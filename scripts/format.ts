// node scripts/format.ts [PATH...]
// Formats and lints the given paths, or by default the files that differ from the last commit.
import { execFileSync, spawnSync } from 'node:child_process'

const gitFiles = (...args: string[]) =>
  execFileSync('git', [...args, '-z'], { encoding: 'utf8' })
    .split('\0')
    .filter(Boolean)

const paths = process.argv.slice(2)
if (paths.length === 0) {
  paths.push(...gitFiles('diff', 'HEAD', '--name-only', '--diff-filter=d'))
  paths.push(...gitFiles('ls-files', '--others', '--exclude-standard'))
}
if (paths.length > 0) {
  const biome = 'node_modules/@biomejs/biome/bin/biome'
  const args = [biome, 'check', '--write', '--no-errors-on-unmatched', ...paths]
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1
}
