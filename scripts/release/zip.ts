import { zipSync } from 'fflate'

/** With this origin, the high half of an entry's attributes is its Unix mode. */
const UNIX = 3
const FILE_MODE = 0o100644
/** A fixed local time, so that the same files always produce the same archive. */
const MODIFIED = new Date(1980, 0, 1, 12)

/**
 * Creates a zip archive with the entries in the given order.
 *
 * @param entries each with `name` and `content` (a Buffer or a string)
 */
export function zip(entries) {
  const files = entries.map(({ name, content }) => {
    return [name, [Buffer.from(content), { os: UNIX, attrs: FILE_MODE << 16, mtime: MODIFIED }]]
  })
  return zipSync(Object.fromEntries(files))
}
