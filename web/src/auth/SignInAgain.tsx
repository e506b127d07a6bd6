export default function SignInAgain(): null {
  return null;
}
