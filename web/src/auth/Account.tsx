export default function Account(): null {
  return null;
}
