import fs from 'node:fs'

const OWNER_ONLY = 0o600

/** Makes or replaces a file that only this user may read, at once and as a whole. */
export function writePrivateFile(path: string, text: string | Buffer): void {
  const aside = `${path}.tmp`
  // One that is left from before might be open to others.
  if (fs.lstatSync(aside, { throwIfNoEntry: false }) !== undefined) fs.unlinkSync(aside)
  fs.writeFileSync(aside, text, { mode: OWNER_ONLY, flag: 'wx' })
  fs.renameSync(aside, path)
}
