const MAX_FILE_NAME_LENGTH = 120
/** Windows reserves these file names, with any extension. */
const RESERVED_NAME = /^(con|prn|aux|nul|com\d|lpt\d)(?=\.|$)/

/** Converts any name to a file name that is valid and unique also on file systems that ignore case. */
export function unusedName(
  name: string,
  extension: string,
  used: Pick<ReadonlySet<string>, 'has'>,
): string {
  const base = name
    .toLowerCase()
    .replace(/\.(avsc|json|proto)$/, '')
    .replace(/^\.|[^\w.-]/g, '_')
    .replace(RESERVED_NAME, '_$&')
    .slice(0, MAX_FILE_NAME_LENGTH)
  for (let number = 1; ; number++) {
    const fileName = `${base}${number === 1 ? '' : `_${number}`}.${extension}`
    if (!used.has(fileName)) return fileName
  }
}
