import { Tag } from '../components/display.tsx'
import { formatCount } from '../components/format.ts'

/** A large file can repeat a warning for each of its chunks. */
const MAX_WARNINGS = 3

export const Warnings = ({ warnings }: { warnings: readonly string[] }) => (
  <>
    {warnings.slice(0, MAX_WARNINGS).map((warning) => (
      <div key={warning} role="alert">
        <Tag tone="warn">Warning</Tag> {warning}.
      </div>
    ))}
    {warnings.length > MAX_WARNINGS && (
      <small>{formatCount(warnings.length - MAX_WARNINGS, 'more warning')}</small>
    )}
  </>
)
