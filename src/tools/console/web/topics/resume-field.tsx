import { toApiError } from '../api.ts'
import { dismissResumed } from '../components/action.tsx'
import { TextField } from '../components/form.tsx'

interface ResumeProps {
  readonly value: string
  readonly onValue: (value: string) => void
}

export const ResumeField = ({ value, onValue }: ResumeProps) => (
  <details open={value !== '' || undefined}>
    <summary>Resume a failed write</summary>
    <TextField
      label="Resume token"
      help="The token of the latest failure, which skips the records that were written."
      value={value}
      onValue={(text) => onValue(text.trim())}
    />
  </details>
)

/** Waits for a write that has used the field's token. After a failure, the field gets the new one. */
export async function trackResume<T>(write: Promise<T>, field: ResumeProps): Promise<T> {
  try {
    const result = await write
    dismissResumed(field.value)
    return result
  } catch (error) {
    const { resumeToken } = toApiError(error)
    if (resumeToken !== undefined) {
      dismissResumed(field.value)
      field.onValue(resumeToken)
    }
    throw error
  }
}
