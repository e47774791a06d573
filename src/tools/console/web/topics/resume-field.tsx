import { TextField } from '../components/form.tsx'

interface ResumeProps {
  readonly value: string
  readonly onValue: (value: string) => void
}

export const ResumeField = ({ value, onValue }: ResumeProps) => (
  <details>
    <summary>Resume a failed write</summary>
    <TextField
      label="Resume token"
      help="Copy it from the error message, to skip the records that were written."
      value={value}
      onValue={(text) => onValue(text.trim())}
    />
  </details>
)
