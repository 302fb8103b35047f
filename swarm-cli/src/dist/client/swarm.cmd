@echo off
rem Starts the swarm client on the Java in JAVA_HOME or on the PATH, which must be version 25 or later.
setlocal
set "swarm_java=java"
if defined JAVA_HOME set "swarm_java=%JAVA_HOME%\bin\java"
if not defined HOME set "HOME=%USERPROFILE%"
"%swarm_java%" -XX:CompileCommand=quiet "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.002" -XX:-UsePerfData --enable-native-access=ALL-UNNAMED "-Dswarm.home=%~dp0.." -cp "%~dp0..\lib\*" dev.swarm.cli.Main %*
exit /b %ERRORLEVEL%
