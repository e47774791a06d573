import { UsageError } from '../../parsing/usage.ts'

const PREFIXES = ['', 'k', 'M', 'G', 'T']

/** Parses a size such as `500MB` or `2GiB` into bytes. @throws UsageError */
export function parseSize(option: string, text: string): number {
  const [, number, prefix = '', binary] = /^(\d+(?:\.\d+)?) ?(?:([kmgt])(i)?)?b?$/i.exec(text) ?? []
  const power = PREFIXES.findIndex((each) => each.toLowerCase() === prefix.toLowerCase())
  const bytes = Math.round(Number(number) * (binary ? 1024 : 1000) ** power)
  if (bytes > 0) return bytes
  throw new UsageError(`--${option} ${text}: expected a positive size, such as 500MB or 2GB`)
}

/** Formats a size as `512 B` or `1.5 GB`. */
export function sizeText(bytes: number): string {
  const power = Math.min(Math.floor(Math.log10(Math.max(1, bytes)) / 3), PREFIXES.length - 1)
  return `${Number((bytes / 1000 ** power).toFixed(1))} ${PREFIXES[power]}B`
}
