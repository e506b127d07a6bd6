export default function PublicPages(): null {
  return null;
}
